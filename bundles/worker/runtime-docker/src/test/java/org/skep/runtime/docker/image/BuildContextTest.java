package org.skep.runtime.docker.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.TreeMap;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BuildContextTest {

    private static final byte[] DOCKERFILE = "FROM busybox".getBytes(StandardCharsets.UTF_8);

    @TempDir
    Path directory;

    /** Modes, contents and targets of links, by name. */
    private Map<String, String> packed(String ignored) throws IOException {
        Map<String, String> entries = new TreeMap<>();
        try (InputStream archive = new BuildContext(directory, ignored, "Dockerfile", DOCKERFILE).open();
                TarArchiveInputStream tar = new TarArchiveInputStream(archive)) {
            for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
                assertThat(entry.getLongUserId()).isZero();
                entries.put(
                        entry.getName(),
                        entry.isSymbolicLink()
                                ? "-> " + entry.getLinkName()
                                : Integer.toOctalString(entry.getMode() & 0777) + " "
                                        + new String(tar.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        return entries;
    }

    @Test
    void keepsModesLinksAndEmptyDirectories() throws IOException {
        Files.createDirectories(directory.resolve("empty"));
        Files.createDirectories(directory.resolve("app"));
        Path script = Files.writeString(directory.resolve("app/run.sh"), "exit");
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-x---"));
        Files.createSymbolicLink(directory.resolve("here"), Path.of("app"));

        assertThat(packed(""))
                .containsEntry("app/run.sh", "750 exit")
                .containsEntry("here", "-> app")
                .containsKey("empty/")
                .containsEntry("Dockerfile", "644 FROM busybox");
    }

    @Test
    void includesDockerfileEvenIfIgnored() throws IOException {
        Files.write(directory.resolve("Dockerfile"), DOCKERFILE);
        Files.writeString(directory.resolve("secret"), "x");
        Files.createDirectories(directory.resolve("a"));
        Files.writeString(directory.resolve("a/in"), "in");

        assertThat(packed("*\n!a/in")).containsOnlyKeys("Dockerfile", ".dockerignore", "a/in");
    }

    @Test
    void failsInsteadOfTruncatingArchive() throws IOException {
        try (InputStream archive = new BuildContext(directory.resolve("gone"), "", "Dockerfile", DOCKERFILE).open()) {
            assertThatThrownBy(archive::readAllBytes).isInstanceOf(IOException.class);
        }
    }
}
