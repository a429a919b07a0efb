package org.skep.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DaemonNotRunningExceptionTest {

    private static final String DEFAULT_STATE_DIR = "/tmp/default";

    @TempDir
    Path directory;

    @Test
    void detectsStartingDaemon() throws IOException, InterruptedException {
        String script = script();

        assertThat(isStarting("/tmp/one", "sh", script, "--state-dir", "/tmp/one"))
                .isTrue();
        assertThat(isStarting("/tmp/one", "sh", script, "--state-dir=one/")).isTrue();
        assertThat(isStarting("/tmp/one", "sh", script, "--state-dir", "/tmp/one-more"))
                .isFalse();
    }

    @Test
    void assumesDefaultStateDirWithoutFlag() throws IOException, InterruptedException {
        String script = script();

        assertThat(isStarting(DEFAULT_STATE_DIR, "sh", script)).isTrue();
        assertThat(isStarting("/tmp/one", "sh", script)).isFalse();
    }

    @Test
    void ignoresProcessThatOnlyMentionsSkepd() throws IOException, InterruptedException {
        String text = "read line; exit; /opt/skep/bin/skepd --state-dir /tmp/one";

        assertThat(isStarting("/tmp/one", "sh", "-c", text)).isFalse();
    }

    private String script() throws IOException {
        Path script = Files.createDirectories(directory.resolve("bin")).resolve("skepd");
        return Files.writeString(script, "read line\n").toString();
    }

    /** Evaluates the check while the given command is running and blocked on its input. */
    private static boolean isStarting(String stateDir, String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).start();
        try {
            return new DaemonNotRunningException(Path.of(stateDir), null).isStarting(() -> Path.of(DEFAULT_STATE_DIR));
        } finally {
            process.destroy();
            process.waitFor();
        }
    }
}
