package org.skep.provisioning;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the functions of {@code host.sh} with substitutes for the host's programs. */
class BuildxInstallTest {

    @TempDir
    Path bin;

    private void program(String name, String script) throws IOException {
        Files.setAttribute(Files.writeString(bin.resolve(name), "#!/bin/sh\n" + script), "unix:mode", 0755);
    }

    @ParameterizedTest
    @CsvSource({
        "1, install ok installed, -q install -y --no-remove docker-buildx",
        "1, unknown, -q install -y --no-remove docker-buildx-plugin",
        "0, install ok installed, ''"
    })
    void installsThePackageThatFitsTheEngineAndToleratesItsAbsence(int buildxStatus, String dockerIo, String expected)
            throws Exception {
        Path calls = Files.createFile(bin.resolve("calls"));
        program("docker", "exit " + buildxStatus);
        program("dpkg-query", "echo " + dockerIo);
        program("apt-get", "echo \"$@\" >" + calls + "; [ $2 = update ]");
        String functions = HostScript.text().substring(0, HostScript.text().indexOf("\nstep=$1"));

        Process shell =
                new ProcessBuilder("sh", "-c", functions + "\nPATH=" + bin + ":$PATH missing=; install_buildx").start();

        assertThat(shell.waitFor()).isZero();
        assertThat(Files.readString(calls).strip()).isEqualTo(expected);
    }
}
