package org.skep.shell.repl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import org.jline.terminal.Terminal;
import org.jline.terminal.impl.DumbTerminal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TerminalPromptReaderTest {

    /** Reads a hidden value from a terminal whose connection ends after the keys. */
    private static String readHidden(String keys) throws IOException, InterruptedException {
        try (Terminal terminal = new DumbTerminal(
                "test",
                "dumb",
                new ByteArrayInputStream(keys.getBytes(UTF_8)),
                OutputStream.nullOutputStream(),
                UTF_8)) {
            return new String(new TerminalPromptReader(terminal).readInput(true).readAllBytes(), UTF_8);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"first\r", "first\rsecond\r", "first\rsecond\rthi"})
    void lostConnectionDiscardsAPaste(String keys) {
        assertThatThrownBy(() -> readHidden(keys)).isInstanceOf(InterruptedException.class);
    }

    @Test
    void ctrlDEndsAPaste() throws Exception {
        assertThat(readHidden("first\rsecond\r\u0004")).isEqualTo("first\nsecond\n");
    }
}
