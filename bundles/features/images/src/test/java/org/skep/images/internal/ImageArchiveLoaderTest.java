package org.skep.images.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.runtime.SwarmImageName;

class ImageArchiveLoaderTest extends ImageStoreFixture {

    private static final byte[] LAYER = new byte[2000];

    /** An archive in the format of Engine 20.10, in which the second layer is a link to the first. */
    private static byte[] archive(String layerPath, String repoTags) throws IOException {
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        try (TarArchiveOutputStream tar = new TarArchiveOutputStream(archive)) {
            tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_GNU);
            add(tar, "repositories", new byte[100_000]);
            add(tar, layerPath, LAYER);
            TarArchiveEntry link = new TarArchiveEntry("b/layer.tar", TarConstants.LF_SYMLINK);
            link.setLinkName("../" + layerPath);
            tar.putArchiveEntry(link);
            tar.closeArchiveEntry();
            add(tar, "c.json", CONFIG);
            String contents = "[{\"Config\":\"c.json\",\"RepoTags\":%s,\"Layers\":[\"%s\",\"b/layer.tar\"]}]";
            add(tar, "manifest.json", bytes(contents.formatted(repoTags, layerPath)));
        }
        return archive.toByteArray();
    }

    private static byte[] archiveWithComment(String comment) throws IOException {
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        try (TarArchiveOutputStream tar = new TarArchiveOutputStream(archive)) {
            TarArchiveEntry entry = new TarArchiveEntry("file");
            entry.addPaxHeader("comment", comment);
            tar.putArchiveEntry(entry);
            tar.closeArchiveEntry();
        }
        return archive.toByteArray();
    }

    private static void add(TarArchiveOutputStream tar, String name, byte[] content) throws IOException {
        TarArchiveEntry entry = new TarArchiveEntry(name);
        entry.setSize(content.length);
        tar.putArchiveEntry(entry);
        tar.write(content);
        tar.closeArchiveEntry();
    }

    private List<SwarmImageName> load(byte[] archive, Optional<SwarmImageName> name) throws InterruptedException {
        return new ImageArchiveLoader(first.store).load(new ByteArrayInputStream(archive), name);
    }

    @Test
    void storesEachNameWithoutItsRegistry() throws Exception {
        List<SwarmImageName> names =
                load(archive("a/layer.tar", "[\"app:1\",\"example.com:5000/team/app:2\"]"), Optional.empty());

        assertThat(names)
                .extracting(name -> name.withDigest("").toString())
                .containsExactly("skep.internal/app:1", "skep.internal/team/app:2");
        assertThat(catalog.find("app", "1").orElseThrow().blobs())
                .containsExactly(Blob.of(CONFIG), Blob.of(LAYER), Blob.of(LAYER));
    }

    private static byte[] config(String architecture) {
        return bytes("{\"os\":\"linux\",\"architecture\":\"%s\"}".formatted(architecture));
    }

    private static byte[] platformManifest(String architecture) {
        return bytes("{\"schemaVersion\":2,\"config\":%s,\"layers\":[%s]}"
                .formatted(descriptor(Blob.of(config(architecture))), descriptor(Blob.of(bytes(architecture)))));
    }

    private static String entry(String mediaType, byte[] content, String otherField) {
        return "{\"mediaType\":\"%s\",\"digest\":\"%s\",\"size\":%d,%s}"
                .formatted(mediaType, Blob.of(content).digest(), content.length, otherField);
    }

    private static byte[] index(String... entries) {
        return bytes("{\"schemaVersion\":2,\"manifests\":[" + String.join(",", entries) + "]}");
    }

    private static byte[] multiPlatformIndex() {
        return index(Stream.of("amd64", "arm64")
                .map(architecture -> entry(
                        Manifest.OCI_MANIFEST,
                        platformManifest(architecture),
                        "\"platform\":" + new String(config(architecture), StandardCharsets.UTF_8)))
                .toArray(String[]::new));
    }

    private static String blobPath(byte[] content) {
        return "blobs/" + Blob.of(content).digest().replace(':', '/');
    }

    /** An OCI archive with the manifests of two platforms, and the layers of the given platforms. */
    private static byte[] ociArchive(boolean withDockerManifest, String... architectures) throws IOException {
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        try (TarArchiveOutputStream tar = new TarArchiveOutputStream(archive)) {
            for (byte[] blob : List.of(
                    multiPlatformIndex(),
                    platformManifest("amd64"),
                    platformManifest("arm64"),
                    config("amd64"),
                    config("arm64"))) {
                add(tar, blobPath(blob), blob);
            }
            for (String architecture : architectures) {
                add(tar, blobPath(bytes(architecture)), bytes(architecture));
            }
            String name = "\"annotations\":{\"io.containerd.image.name\":\"docker.io/library/app:1\"}";
            add(tar, "index.json", index(entry(Manifest.OCI_INDEX, multiPlatformIndex(), name)));
            if (withDockerManifest) {
                String contents = "[{\"Config\":\"%s\",\"RepoTags\":[\"app:1\"],\"Layers\":[\"%s\"]}]"
                        .formatted(blobPath(config("arm64")), blobPath(bytes("arm64")));
                add(tar, "manifest.json", bytes(contents));
            }
        }
        return archive.toByteArray();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void storesAllPlatformsUnderTheDigestOfTheIndex(boolean withDockerManifest) throws Exception {
        List<SwarmImageName> names = load(ociArchive(withDockerManifest, "amd64", "arm64"), Optional.empty());

        assertThat(names)
                .containsExactly(new SwarmImageName(
                        "app", "1", Blob.of(multiPlatformIndex()).digest()));
        assertThat(catalog.list()).hasSize(1);
        assertThat(catalog.list().get(0).platforms()).containsExactly("linux/amd64", "linux/arm64");
    }

    @Test
    void leavesOutPlatformsWhoseLayersAreNotInTheArchive() throws Exception {
        assertThatThrownBy(() -> load(ociArchive(false), Optional.empty())).hasMessageContaining("lacks files");
        assertThat(catalog.list()).isEmpty();

        load(ociArchive(true, "arm64"), Optional.of(SwarmImageName.parse("other")));

        assertThat(catalog.find("other", "latest").orElseThrow().platforms()).containsExactly("linux/arm64");
    }

    @Test
    void unnamedImageNeedsATag() throws Exception {
        byte[] archive = archive("a/layer.tar", "null");

        assertThatThrownBy(() -> load(archive, Optional.empty())).hasMessageContaining("has no name");
        assertThat(load(archive, Optional.of(SwarmImageName.parse("app")))).hasSize(1);
    }

    @Test
    void storesNoImageFromABadArchive() throws Exception {
        byte[] truncated = Arrays.copyOf(archive("a/layer.tar", "[\"app:1\"]"), 102_000);
        byte[] wrongDigest = archive("blobs/sha256/" + "0".repeat(64), "[\"app:1\"]");

        assertThatThrownBy(() -> load(truncated, Optional.empty())).hasMessageContaining("incomplete or damaged");
        assertThatThrownBy(() -> load(wrongDigest, Optional.empty())).hasMessageContaining("has the digest");
        assertThatThrownBy(() -> load(bytes("hello"), Optional.empty())).hasMessageStartingWith("cannot load images");
        assertThat(catalog.list()).isEmpty();
        assertThat(directory.resolve("m1")).isEmptyDirectory();
    }

    @Test
    void rejectsArchivesThatWouldExhaustTheMemory() throws Exception {
        byte[] longPath = archive("a".repeat(256), "null");
        byte[] longHeader = archiveWithComment("a".repeat(100_000));
        byte[] longContents = archive("a/layer.tar", " ".repeat(1 << 20) + "null");
        byte[] manyLayers = archive("a/layer.tar", "null,\"Layers\":[" + "0,".repeat(10_000) + "0]},{\"a\":0");

        assertThatThrownBy(() -> load(longPath, Optional.empty())).hasMessageContaining("more than 255 characters");
        assertThatThrownBy(() -> load(longHeader, Optional.empty())).hasMessageContaining("the headers of a file");
        assertThatThrownBy(() -> load(longContents, Optional.empty())).hasMessageContaining("manifest.json has more");
        assertThatThrownBy(() -> load(manyLayers, Optional.empty())).hasMessageContaining("more than 10000 layers");
    }
}
