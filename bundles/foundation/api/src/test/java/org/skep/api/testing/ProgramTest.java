package org.skep.api.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProgramTest {

    @TempDir
    Path directory;

    @Test
    void findsTheFirstExecutableFile() throws IOException {
        Files.createDirectories(directory.resolve("a/tool"));
        Files.createFile(Files.createDirectory(directory.resolve("b")).resolve("tool"));
        Program expected = install("c", "true");
        install("d", "true");
        String searchPath = "%1$s/a:%1$s/b:%1$s/c:%1$s/d".formatted(directory);

        assertThat(Program.find("tool", searchPath)).contains(expected);
        assertThat(Program.find("other", searchPath)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "echo restic 0.14.0 compiled with go1.19.8, 0.14, true",
        "echo restic 0.9.6 compiled with go1.19.8, 0.14, false",
        "echo HAProxy version 2.4.24-0ubuntu0.22.04.1, 2.6, false",
        "echo OpenSSH_10.0p2 >&2, 8, true",
        "echo Docker Compose version dev, 5, true",
        "echo 9.0; exit 1, 5, false"
    })
    void comparesVersions(String script, String minimum, boolean expected) throws IOException {
        assertThat(install("bin", script).isAtLeast(minimum, "--version")).isEqualTo(expected);
    }

    private Program install(String subdirectory, String script) throws IOException {
        Path file = Files.createDirectory(directory.resolve(subdirectory)).resolve("tool");
        Files.writeString(file, "#!/bin/sh\n" + script);
        return new Program(Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------")));
    }
}
