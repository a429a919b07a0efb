package org.skep.compose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExtractedProjectTest {

    @TempDir
    Path parent;

    /** Each entry is the name of an executable file, or {@code LINK>TARGET}. */
    private static BufferedInputStream archive(String... entries) throws IOException {
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        try (TarArchiveOutputStream tar = new TarArchiveOutputStream(archive)) {
            for (String text : entries) {
                String[] parts = text.split(">");
                boolean link = parts.length == 2;
                TarArchiveEntry entry =
                        new TarArchiveEntry(parts[0], link ? TarConstants.LF_SYMLINK : TarConstants.LF_NORMAL);
                entry.setLinkName(link ? parts[1] : "");
                entry.setMode(0755);
                entry.setSize(link ? 0 : 1);
                tar.putArchiveEntry(entry);
                if (!link) {
                    tar.write(new byte[] {'x'});
                }
                tar.closeArchiveEntry();
            }
        }
        return new BufferedInputStream(new ByteArrayInputStream(archive.toByteArray()));
    }

    @Test
    void keepsModesAndLinksUntilClosed() throws IOException {
        try (ExtractedProject project = new ExtractedProject(parent)) {
            project.extract(archive("./bin/run", "start>bin/run"));

            assertThat(project.read("start", 10)).containsExactly('x');
            assertThat(project.locate(".").resolve("start")).isSymbolicLink();
            assertThat(Files.getPosixFilePermissions(project.locate("bin/run")))
                    .isEqualTo(PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        assertThat(parent).isEmptyDirectory();
    }

    @Test
    void readsNoFileOutsideTheProject() throws IOException {
        Path outside = Files.writeString(parent.resolve("outside"), "secret");
        try (ExtractedProject project = new ExtractedProject(parent)) {
            project.extract(archive("Dockerfile>../outside"));

            assertThat(project.exists("Dockerfile")).isFalse();
            assertThat(project.exists(outside.toString())).isFalse();
            assertThatThrownBy(() -> project.locate("Dockerfile")).hasMessageContaining("leaves the project");
        }
        assertThat(outside).exists();
    }

    @Test
    void resolvesLinksAndRejectsPathsThatCanAppearOutside() throws IOException {
        try (ExtractedProject project = new ExtractedProject(parent)) {
            project.extract(archive("src/run", "context>src", "Dockerfile>../later", "up>.."));

            assertThat(project.locate("context")).isEqualTo(project.locate("src"));
            assertThat(project.locate("context/missing"))
                    .isEqualTo(project.locate("src").resolve("missing"));
            assertThatThrownBy(() -> project.locate("Dockerfile")).hasMessageContaining("is broken");
            assertThatThrownBy(() -> project.locate("up/later")).hasMessageContaining("leaves the project");
        }
    }

    @Test
    void deletesOnlyTheProjectsOfDeadProcesses() throws IOException {
        // Linux has no process IDs above 2^22.
        Path abandoned = Files.createDirectories(parent.resolve("skep-build-99999999-1/secrets"));
        try (ExtractedProject first = new ExtractedProject(parent);
                ExtractedProject second = new ExtractedProject(parent)) {
            first.extract(archive("file"));
            second.extract(archive("file"));

            assertThat(abandoned.getParent()).doesNotExist();
            assertThat(first.exists("file")).isTrue();
        }
    }

    @Test
    void showsTheProjectsOwnPathsInMessages() throws IOException {
        try (ExtractedProject project = new ExtractedProject(parent)) {
            project.extract(archive("web/Dockerfile"));
            String message = "docker build -f " + project.locate("web/Dockerfile") + " " + project.locate(".");

            assertThat(project.withProjectPaths(message)).isEqualTo("docker build -f web/Dockerfile .");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"../file", "up>.. up/file", "up>.. up/link>target"})
    void writesNoFileOutsideTheProject(String entries) {
        try (ExtractedProject project = new ExtractedProject(parent)) {
            assertThatThrownBy(() -> project.extract(archive(entries.split(" "))))
                    .isInstanceOf(IOException.class);
        }
        assertThat(parent).isEmptyDirectory();
    }

    @Test
    void readsTheCommitThatGitArchiveRecords() throws IOException {
        String commit = "a".repeat(40);
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        try (TarArchiveOutputStream tar = new TarArchiveOutputStream(archive)) {
            TarArchiveEntry header =
                    new TarArchiveEntry("pax_global_header", TarConstants.LF_PAX_GLOBAL_EXTENDED_HEADER);
            header.addPaxHeader("comment", commit);
            tar.putArchiveEntry(header);
            tar.putArchiveEntry(new TarArchiveEntry("compose.yaml"));
            tar.closeArchiveEntry();
        }
        try (ExtractedProject project = new ExtractedProject(parent)) {
            project.extract(new BufferedInputStream(new ByteArrayInputStream(archive.toByteArray())));

            assertThat(project.commit()).hasValue(commit);
        }
    }
}
