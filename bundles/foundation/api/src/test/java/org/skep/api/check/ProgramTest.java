package org.skep.api.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProgramTest {

    @TempDir
    Path directory;

    private Optional<String> check(String script) throws IOException, InterruptedException {
        // The shell reads the script, because a file that was just written may not be executable yet.
        Path file = Files.writeString(directory.resolve("restic"), script);
        return Program.find("sh").orElseThrow().checkVersion(file.toString(), "0.14.0");
    }

    @Test
    void comparesVersionsAsNumbers() throws Exception {
        assertThat(check("echo restic 0.14.0 compiled with go1.9.8")).isEmpty();
        assertThat(check("echo restic 0.9.6"))
                .hasValueSatisfying(
                        problem -> assertThat(problem).endsWith("has version 0.9.6, but 0.14.0 is required"));
        assertThat(check("exit 3"))
                .hasValueSatisfying(problem -> assertThat(problem).endsWith("exits with status 3"));
        assertThat(Program.find("no-such-program")).isEmpty();
    }
}
