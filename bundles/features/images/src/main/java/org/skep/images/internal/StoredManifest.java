package org.skep.images.internal;

import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.skep.api.swarm.ResourceType;
import org.skep.protocol.image.ManifestSummary;

/**
 * The replicated record of an image manifest or an image index.
 *
 * @param content the blob that holds the manifest's exact bytes
 * @param blobs the configuration and the layers; empty for an index
 * @param children the digests of an index's manifests, which are in the same repository
 * @param platforms as {@code OS/ARCHITECTURE}
 * @param pushId identifies the last push of this manifest
 */
public record StoredManifest(
        String repository,
        Blob content,
        String mediaType,
        List<Blob> blobs,
        List<String> children,
        List<String> platforms,
        Instant pushedAt,
        String pushId) {

    static final ResourceType<StoredManifest> TYPE = ResourceType.of("manifest", StoredManifest.class);

    static String key(String repository, String digest) {
        return repository + "@" + digest;
    }

    /** Returns the name of the resource. */
    String key() {
        return key(repository, digest());
    }

    String digest() {
        return content.digest();
    }

    List<Blob> allBlobs() {
        return Stream.concat(Stream.of(content), blobs.stream()).distinct().toList();
    }

    List<String> childKeys() {
        return children.stream().map(child -> key(repository, child)).toList();
    }

    ManifestSummary summary() {
        return ManifestSummary.newBuilder()
                .setDigest(digest())
                .setMediaType(mediaType)
                .addAllPlatforms(platforms)
                .build();
    }
}
