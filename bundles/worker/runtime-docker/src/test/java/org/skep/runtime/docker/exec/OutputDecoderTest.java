package org.skep.runtime.docker.exec;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.SequenceInputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OutputDecoderTest {

    private static String frame(int streamType, String text) {
        return (char) streamType + "\0\0\0\0\0\0" + (char) text.length() + text;
    }

    /** @param reads what each read of the connection returns */
    private static List<String> decode(boolean terminal, String... reads) throws IOException {
        List<String> chunks = new ArrayList<>();
        new OutputDecoder(terminal, (stream, data) -> chunks.add(stream + " " + new String(data, ISO_8859_1)))
                .read(new SequenceInputStream(Collections.enumeration(Stream.of(reads)
                        .map(text -> new ByteArrayInputStream(text.getBytes(ISO_8859_1)))
                        .toList())));
        return chunks;
    }

    @Test
    void joinsTheFramesOfOneStreamThatArriveTogether() throws IOException {
        String first = frame(1, "a") + frame(1, "") + frame(1, "b") + frame(2, "c") + frame(1, "d");

        assertThat(decode(false, first, frame(1, "e")))
                .containsExactly("STDOUT ab", "STDERR c", "STDOUT d", "STDOUT e");
    }

    @Test
    void aReadMayEndAnywhereInAFrame() throws IOException {
        String frames = frame(2, "x") + frame(1, "y") + frame(2, "z");

        for (int split = 1; split < frames.length(); split++) {
            assertThat(decode(false, frames.substring(0, split), frames.substring(split)))
                    .containsExactly("STDERR x", "STDOUT y", "STDERR z");
        }
    }

    @Test
    void outputOfATerminalHasNoFrames() throws IOException {
        assertThat(decode(true, frame(2, "x"))).containsExactly("STDOUT " + frame(2, "x"));
    }

    @Test
    void anIncompleteFrameIsAnError() {
        String frame = frame(1, "text");

        for (int length = 1; length < frame.length(); length++) {
            String part = frame.substring(0, length);
            assertThatThrownBy(() -> decode(false, part)).isInstanceOf(EOFException.class);
        }
    }
}
