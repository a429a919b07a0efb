package org.skep.compose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.compose.reader.ComposeReader;

/** Tests projects that are sent as an archive created by {@code tar c .}. */
class ArchivedFilesTest {

    private static BufferedInputStream archive(boolean compressed, String... namesAndTexts) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = compressed ? new GZIPOutputStream(bytes) : bytes;
                TarArchiveOutputStream tar = new TarArchiveOutputStream(out)) {
            for (int i = 0; i < namesAndTexts.length; i += 2) {
                byte[] text = namesAndTexts[i + 1].getBytes(StandardCharsets.UTF_8);
                TarArchiveEntry entry = new TarArchiveEntry(namesAndTexts[i]);
                entry.setSize(text.length);
                tar.putArchiveEntry(entry);
                tar.write(text);
                tar.closeArchiveEntry();
            }
        }
        return new BufferedInputStream(new ByteArrayInputStream(bytes.toByteArray()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void readsProjectFromArchive(boolean compressed) throws IOException {
        BufferedInputStream in =
                archive(compressed, "./compose.yaml", """
                services: {web: {image: "nginx:${TAG}", configs: [conf]}}
                configs: {conf: {file: ./etc/site.conf}}
                """, "./.env", "TAG=1.27", "./etc/site.conf", "listen 80");

        assertThat(ArchivedFiles.isNext(in)).isTrue();
        Project project = new ComposeReader(ArchivedFiles.read(in))
                .read(ProjectRequest.of("", List.of(), Map.of()).named("shop"));

        assertThat(project.problems()).isEmpty();
        assertThat(project.services().get("web").spec().getTask().getContainer().getImage())
                .isEqualTo("nginx:1.27");
        assertThat(project.configs().get("conf").spec().getData().toStringUtf8())
                .isEqualTo("listen 80");
    }

    @Test
    void resolvesEnvFilesFromWorkingDirectory() throws IOException {
        BufferedInputStream in = archive(
                false,
                "deploy/compose.yaml",
                "{include: [{path: db/compose.yaml, env_file: db/vars}], services: {web: {image: 'web:$TAG'}}}",
                "deploy/db/compose.yaml",
                "services: {db: {image: 'db:$DB'}}",
                "deploy/db/vars",
                "DB=2",
                "prod.env",
                "TAG=1");

        Project project = new ComposeReader(ArchivedFiles.read(in))
                .read(ProjectRequest.of("", List.of("deploy/compose.yaml"), Map.of())
                        .named("shop")
                        .withEnvFiles(List.of("prod.env")));

        assertThat(project.problems()).isEmpty();
        assertThat(project.services().values())
                .extracting(service -> service.spec().getTask().getContainer().getImage())
                .containsExactlyInAnyOrder("web:1", "db:2");
    }

    @Test
    void rejectsRelativeBindMountInArchive() throws IOException {
        BufferedInputStream in =
                archive(false, "compose.yaml", "services: {web: {image: nginx, volumes: ['./data:/data']}}");

        Project project = new ComposeReader(ArchivedFiles.read(in))
                .read(ProjectRequest.of("", List.of(), Map.of()).named("shop"));

        assertThat(project.problems())
                .singleElement()
                .asString()
                .contains("the project directory does not exist on the hosts");
    }

    @Test
    void doesNotMistakeComposeFileForArchive() throws IOException {
        BufferedInputStream in = new BufferedInputStream(
                new ByteArrayInputStream("services: {web: {image: nginx}}".getBytes(StandardCharsets.UTF_8)));

        assertThat(ArchivedFiles.isNext(in)).isFalse();
        assertThat(in.readNBytes(8)).asString(StandardCharsets.UTF_8).isEqualTo("services");
    }

    @Test
    void oversizedFileExistsButCannotBeRead() throws IOException {
        ArchivedFiles files = ArchivedFiles.read(archive(false, "data", "x".repeat((8 << 20) + 1)));

        assertThat(files.exists("data")).isTrue();
        assertThatThrownBy(() -> files.read("data", 10)).hasMessageContaining("larger than 8 MiB");
    }
}
