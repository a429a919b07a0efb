package org.skep.shell.frames;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.channels.Channels;
import org.junit.jupiter.api.Test;

class FramePromptReaderTest {

    private static String read(String typed, boolean hidden) throws Exception {
        FramePromptReader reader = new FramePromptReader(
                new FrameSender(Channels.newChannel(OutputStream.nullOutputStream())),
                new ByteArrayInputStream(typed.getBytes(UTF_8)),
                new PrintStream(OutputStream.nullOutputStream(), false, UTF_8));
        try (InputStream in = reader.readInput(hidden)) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    @Test
    void onlyASingleHiddenLineLosesItsLineBreak() throws Exception {
        assertThat(read("h\u00fcnter2\n", true)).isEqualTo("h\u00fcnter2");
        assertThat(read("a\nb\n", true)).isEqualTo("a\nb\n");
        assertThat(read("a\n", false)).isEqualTo("a\n");
    }
}
