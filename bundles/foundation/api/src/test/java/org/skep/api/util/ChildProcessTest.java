package org.skep.api.util;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChildProcessTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir
    Path directory;

    private ChildProcess.Result run(String script, String input, Duration timeout) throws Exception {
        return ChildProcess.run(
                new ProcessBuilder("sh", "-c", script).directory(directory.toFile()),
                input.getBytes(StandardCharsets.UTF_8),
                timeout);
    }

    @Test
    void collectsBothOutputsWhileItWritesALargeInput() throws Exception {
        String input = "line\n".repeat(100_000);

        assertThat(run("cat; echo failed >&2; exit 3", input, TIMEOUT))
                .isEqualTo(new ChildProcess.Result(3, input + "failed\n"));
    }

    @Test
    void returnsTheResultOfAProgramThatIgnoresItsInput() throws Exception {
        assertThat(run("echo no; exit 1", "x".repeat(1 << 20), TIMEOUT)).isEqualTo(new ChildProcess.Result(1, "no\n"));
    }

    @Test
    void timeoutKillsTheChildren() throws Exception {
        assertThatThrownBy(() -> run("sleep 600 & echo $! >pid; wait", "", Duration.ofSeconds(2)))
                .isInstanceOf(TimeoutException.class);

        // An orphan that nothing has reaped counts as alive, but has no command.
        long pid = Long.parseLong(Files.readString(directory.resolve("pid")).strip());
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (ProcessHandle.of(pid).flatMap(child -> child.info().command()).isPresent()) {
            assertThat(System.nanoTime() - deadline).isNegative();
            Thread.sleep(10);
        }
    }
}
