package org.skep.shell.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class CoalescingOutputTest {

    @Test
    void interruptDuringAFlushReachesTheCommand() throws IOException {
        OutputStream blocked = new ByteArrayOutputStream() {
            @Override
            public void flush() throws IOException {
                throw new InterruptedIOException();
            }
        };
        try (CoalescingOutput output = new CoalescingOutput("test", blocked, blocked, Duration.ZERO)) {
            PrintStream out = new PrintStream(output.out(), false, StandardCharsets.UTF_8);
            out.print("a");
            out.flush();
            assertThat(Thread.interrupted()).isTrue();
        }
    }
}
