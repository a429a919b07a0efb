package org.skep.images.internal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.protocol.value.ByteSize;

/** Reads the images that an archive's {@code index.json} lists. */
final class OciIndexReader {

    /** All manifests of an archive are kept in memory. */
    private static final int MAX_TOTAL_BYTES = 16 << 20;

    private final BlobDirectory blobs;
    private final Map<String, Blob> blobsByPath;
    private long totalBytes;

    /** @param blobsByPath the archive's files, which are already stored in {@code blobs} */
    OciIndexReader(BlobDirectory blobs, Map<String, Blob> blobsByPath) {
        this.blobs = blobs;
        this.blobsByPath = blobsByPath;
    }

    /** Whether an image has its own index, and may therefore have several platforms. */
    static boolean listsAnIndex(JsonNode index) {
        for (JsonNode entry : index.path("manifests")) {
            if (Manifest.isIndexType(entry.path("mediaType").asText())) {
                return true;
            }
        }
        return false;
    }

    List<ArchiveImage> read(JsonNode index) {
        // An image has one entry for each of its names.
        Map<String, List<JsonNode>> entriesByDigest = new LinkedHashMap<>();
        for (JsonNode entry : index.path("manifests")) {
            // An entry with a subject is a signature or an attestation of another entry.
            if (!entry.path("annotations").has("io.containerd.manifest.subject")) {
                entriesByDigest
                        .computeIfAbsent(entry.path("digest").asText(), digest -> new ArrayList<>())
                        .add(entry);
            }
        }
        return entriesByDigest.values().stream().map(this::image).toList();
    }

    private ArchiveImage image(List<JsonNode> entries) {
        List<String> names =
                entries.stream().flatMap(entry -> name(entry).stream()).toList();
        JsonNode entry = entries.get(0);
        ArchiveImage.Content root = readComplete(entry).orElseThrow(() -> incomplete(entry));
        if (!Manifest.isIndexType(root.mediaType())) {
            return new ArchiveImage(names, root, List.of());
        }
        // An engine saves the whole index, but only the platforms that the engine has pulled or built.
        ObjectNode index = (ObjectNode) Manifest.readJson(root.bytes().toByteArray());
        ArrayNode present = JsonNodeFactory.instance.arrayNode();
        List<ArchiveImage.Content> children = new ArrayList<>();
        boolean hasImage = false;
        for (JsonNode child : index.path("manifests")) {
            Optional<ArchiveImage.Content> content = readComplete(child);
            if (content.isEmpty()) {
                continue;
            }
            if (Manifest.isIndexType(content.get().mediaType())) {
                throw ImageArchiveLoader.invalid("the index of an image contains another index");
            }
            present.add(child);
            children.add(content.get());
            // Attestations have the platform unknown/unknown.
            hasImage |= !child.path("platform").path("os").asText().equals("unknown");
        }
        if (!hasImage) {
            throw incomplete(entry);
        }
        if (present.size() < index.path("manifests").size()) {
            index.set("manifests", present);
            root = new ArchiveImage.Content(root.mediaType(), ByteString.copyFromUtf8(index.toString()));
        }
        return new ArchiveImage(names, root, children);
    }

    /** OCI's annotation may be a whole name, but is usually only a tag. */
    private static Optional<String> name(JsonNode entry) {
        String name = entry.path("annotations").path("io.containerd.image.name").asText();
        if (!name.isEmpty()) {
            return Optional.of(name);
        }
        return Optional.of(entry.path("annotations")
                        .path("org.opencontainers.image.ref.name")
                        .asText())
                .filter(reference -> reference.contains(":") || reference.contains("/"));
    }

    /** Returns empty if the archive lacks the manifest, its configuration or one of its layers. */
    private Optional<ArchiveImage.Content> readComplete(JsonNode descriptor) {
        Blob blob = blobsByPath.get(path(descriptor.path("digest").asText()));
        if (blob == null) {
            return Optional.empty();
        }
        totalBytes += blob.size();
        if (totalBytes > MAX_TOTAL_BYTES) {
            throw ImageArchiveLoader.invalid("the manifests are larger than " + ByteSize.print(MAX_TOTAL_BYTES));
        }
        ByteString bytes = blobs.read(blob.digest(), 0, MAX_TOTAL_BYTES).getData();
        Manifest manifest =
                Manifest.parse(bytes.toByteArray(), descriptor.path("mediaType").asText());
        return manifest.blobs().stream().allMatch(part -> blobsByPath.containsKey(path(part.digest())))
                ? Optional.of(new ArchiveImage.Content(manifest.mediaType(), bytes))
                : Optional.empty();
    }

    private static String path(String digest) {
        return "blobs/" + digest.replace(':', '/');
    }

    private static SkepException incomplete(JsonNode entry) {
        return ImageArchiveLoader.invalid("the archive lacks files of the image "
                + RegistryErrors.quote(entry.path("digest").asText()));
    }
}
