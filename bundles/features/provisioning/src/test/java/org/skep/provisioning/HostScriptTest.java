package org.skep.provisioning;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the script with a {@code PATH} that has substitutes for the package manager. */
class HostScriptTest {

    @TempDir
    Path directory;

    private Path aptCalls;

    @BeforeEach
    void createPrograms() throws IOException {
        aptCalls = Files.createFile(directory.resolve("apt-calls"));
        program("apt-get", "echo \"$*\" >>'" + aptCalls + "'");
        program("sed", "PATH=/usr/bin:/bin exec sed \"$@\"");
        program("seq", "echo 1");
        // Hides an HAProxy in /usr/sbin, which the script adds to the PATH.
        program("haproxy", "exit 127");
    }

    private void program(String name, String body) throws IOException {
        Path file = Files.writeString(directory.resolve(name), "#!/bin/sh\n" + body + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    private String installHaproxy() throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder("/bin/sh", "-c", HostScript.text(), "skep", "haproxy").redirectErrorStream(true);
        builder.environment().put("PATH", directory.toString());
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    @ParameterizedTest
    @ValueSource(strings = {"2.6.12-1+deb12u1", "3.0.11-1", "3.1.10-1"})
    void installsASupportedHaproxy(String candidate) throws Exception {
        program("apt-cache", "echo '  Candidate: " + candidate + "'");

        assertThat(installHaproxy()).isEmpty();
        assertThat(Files.readString(aptCalls)).contains("install -y haproxy");
    }

    @ParameterizedTest
    @CsvSource({"2.4.24-0ubuntu0.22.04.1, 2.4.24", "3.1.0-1, 3.1.0", "(none), none"})
    void warnsInsteadOfInstallingAnUnsupportedHaproxy(String candidate, String version) throws Exception {
        program("apt-cache", "echo '  Candidate: " + candidate + "'");

        assertThat(installHaproxy()).contains("HAProxy 2.6 or later", "available version: " + version + ")");
        assertThat(Files.readString(aptCalls)).doesNotContain("install");
    }

    @Test
    void keepsAnInstalledHaproxyAndWarnsIfItIsTooOld() throws Exception {
        program("haproxy", "echo 'HAProxy version 2.8.5-1ubuntu3 2024/04/01'");
        assertThat(installHaproxy()).isEmpty();

        program("haproxy", "echo 'HA-Proxy version 2.2.9-2+deb11u6 2023/12/23'");
        assertThat(installHaproxy()).contains("available version: 2.2.9)");

        assertThat(Files.readString(aptCalls)).isEmpty();
    }
}
