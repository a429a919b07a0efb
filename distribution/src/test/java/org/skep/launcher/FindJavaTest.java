package org.skep.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code lib/find-java} with a shim as {@code java}, such as version managers install. */
class FindJavaTest {

    @TempDir
    private Path directory;

    @Test
    void findsTheReleaseFileOfTheJvmBehindAShim() throws Exception {
        Path home = Path.of(System.getProperty("java.home"));

        String output = runWithShim("exec '" + home.resolve("bin/java") + "' \"$@\"", 0);

        assertThat(output).isEqualTo(home.resolve("release") + "\n");
    }

    @ParameterizedTest
    @CsvSource({"17.0.9, ''", "1.8.0_402, /jre"})
    void refusesAnOlderJavaBehindAShim(String version, String runtimeDirectory) throws Exception {
        Path home = Files.createDirectory(directory.resolve("older jdk"));
        Files.writeString(home.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");

        String output = runWithShim("echo '    java.home = " + home + runtimeDirectory + "' >&2", 1);

        assertThat(output).contains("Java 25 or later is required");
    }

    private String runWithShim(String command, int expectedStatus) throws IOException, InterruptedException {
        Path shims = Files.createDirectory(directory.resolve("shims"));
        Path shim = Files.writeString(shims.resolve("java"), "#!/bin/sh\n" + command + "\n");
        Files.setPosixFilePermissions(shim, PosixFilePermissions.fromString("rwx------"));
        ProcessBuilder builder = new ProcessBuilder("sh", "-euc", ". src/main/dist/lib/find-java; echo \"$release\"")
                .redirectErrorStream(true);
        builder.environment().remove("JAVA_HOME");
        builder.environment().put("PATH", shims + ":" + System.getenv("PATH"));

        Process script = builder.start();
        String output = new String(script.getInputStream().readAllBytes(), UTF_8);

        assertThat(script.waitFor()).as(output).isEqualTo(expectedStatus);
        return output;
    }
}
