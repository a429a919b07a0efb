package org.skep.images.internal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.skep.api.runtime.SwarmImageName;
import org.skep.protocol.value.ByteSize;

/**
 * A parsed image manifest or image index, in Docker's or OCI's format.
 *
 * @param blobs the configuration, followed by the layers; empty for an index
 * @param children the digests of an index's manifests
 * @param platforms the platforms that an index declares
 */
record Manifest(String mediaType, List<Blob> blobs, List<String> children, List<String> platforms) {

    static final int MAX_BYTES = 4 << 20;
    static final String OCI_MANIFEST = "application/vnd.oci.image.manifest.v1+json";
    static final String OCI_INDEX = "application/vnd.oci.image.index.v1+json";

    private static final Set<String> MANIFEST_TYPES =
            Set.of(OCI_MANIFEST, "application/vnd.docker.distribution.manifest.v2+json");
    private static final Set<String> INDEX_TYPES =
            Set.of(OCI_INDEX, "application/vnd.docker.distribution.manifest.list.v2+json");

    /** Keeps the replicated record below the size limit of a resource. */
    private static final int MAX_REFERENCES = 1000;

    private static final Pattern PLATFORM = Pattern.compile("\\w{1,32}/\\w{1,32}");
    private static final ObjectMapper JSON = new ObjectMapper();

    /** @param contentType the request's {@code Content-Type}, which applies if the manifest has no media type */
    static Manifest parse(byte[] content, String contentType) {
        if (content.length > MAX_BYTES) {
            throw RegistryErrors.manifestInvalid("it is larger than " + ByteSize.print(MAX_BYTES));
        }
        JsonNode root = readJson(content);
        if (root.path("schemaVersion").asInt() != 2) {
            throw RegistryErrors.manifestInvalid("it is not a JSON object with schemaVersion 2");
        }
        String mediaType = root.path("mediaType").asText();
        if (mediaType.isEmpty()) {
            mediaType = contentType.replaceFirst("[ ;].*", "");
        }
        if (MANIFEST_TYPES.contains(mediaType)) {
            List<Blob> blobs = new ArrayList<>(List.of(descriptor(root.path("config"))));
            array(root, "layers").forEach(layer -> blobs.add(descriptor(layer)));
            return new Manifest(mediaType, List.copyOf(blobs), List.of(), List.of());
        }
        if (!isIndexType(mediaType)) {
            throw RegistryErrors.manifestInvalid("unsupported media type " + RegistryErrors.quote(mediaType));
        }
        List<String> children = new ArrayList<>();
        Set<String> platforms = new LinkedHashSet<>();
        for (JsonNode child : array(root, "manifests")) {
            children.add(descriptor(child).digest());
            platform(child.path("platform")).ifPresent(platforms::add);
        }
        return new Manifest(mediaType, List.of(), List.copyOf(children), List.copyOf(platforms));
    }

    static boolean isIndexType(String mediaType) {
        return INDEX_TYPES.contains(mediaType);
    }

    /** Returns a missing node if the content is not JSON. */
    static JsonNode readJson(byte[] content) {
        try {
            return JSON.readTree(content);
        } catch (IOException e) {
            return JSON.missingNode();
        }
    }

    /** Reads the platform of an image configuration or an index entry. Attestations have no platform. */
    static Optional<String> platform(JsonNode node) {
        String platform =
                node.path("os").asText() + "/" + node.path("architecture").asText();
        return PLATFORM.matcher(platform).matches() && !platform.startsWith("unknown/")
                ? Optional.of(platform)
                : Optional.empty();
    }

    private static JsonNode array(JsonNode root, String field) {
        JsonNode array = root.path(field);
        if (!array.isArray() || array.size() > MAX_REFERENCES) {
            throw RegistryErrors.manifestInvalid(field + " must be a list of at most " + MAX_REFERENCES + " entries");
        }
        return array;
    }

    private static Blob descriptor(JsonNode node) {
        String digest = node.path("digest").asText();
        long size = node.path("size").asLong(-1);
        if (!SwarmImageName.isDigest(digest) || size < 0) {
            throw RegistryErrors.manifestInvalid("each descriptor needs a SHA-256 digest and a size");
        }
        return new Blob(digest, size);
    }
}
