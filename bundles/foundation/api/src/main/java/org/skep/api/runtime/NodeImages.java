package org.skep.api.runtime;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.skep.api.SkepException;

/**
 * Manages the images that are stored on this node. Tasks on other nodes cannot use these images. This service is
 * available on nodes with a Docker Engine. An interrupt cancels an operation.
 */
public interface NodeImages {

    /** Returns the local image for a reference, or empty if this node does not have it. */
    Optional<Present> find(String image) throws InterruptedException;

    /**
     * A local image.
     *
     * @param id the image ID, which changes with the content
     * @param volumes the paths that the image declares as volumes
     * @param bytes the size, including all layers
     */
    record Present(String id, Set<String> volumes, long bytes) {
        public Present {
            volumes = Set.copyOf(volumes);
        }
    }

    /**
     * Pulls an image from its registry.
     *
     * @param registryAuth the registry credentials, encoded as in the {@code X-Registry-Auth} header; empty to use the
     *     Docker credentials of the host
     * @throws SkepException if the pull fails
     */
    void pull(String image, String registryAuth) throws InterruptedException;

    /**
     * Builds an image.
     *
     * @param output receives the build output, line by line
     * @throws SkepException with the message of the step that failed
     */
    void build(ImageBuild build, Consumer<String> output) throws InterruptedException;

    /**
     * Builds an image whose base images may be private.
     *
     * @param registryAuths credentials as for {@link #pull}, by registry host; the default registry has an empty host
     */
    default void build(ImageBuild build, Map<String, String> registryAuths, Consumer<String> output)
            throws InterruptedException {
        build(build, output);
    }

    /** Returns the images that a build reads, as far as they are known before the build. */
    default Set<String> baseImages(ImageBuild build) {
        return Set.of();
    }

    /** Returns the images that any stage of the Dockerfile names, or empty if some of the names are not known. */
    default Optional<Set<String>> namedImages(ImageBuild build) {
        return Optional.empty();
    }

    /** Reads the files of a build. */
    default Inputs inputs(ImageBuild build) throws InterruptedException {
        return new Inputs(Optional.empty(), Optional.empty());
    }

    /**
     * Identifies the inputs of a build.
     *
     * @param digest covers the files and options, but not the tags, the content of the base images or the values of
     *     secrets; is the same on every node; is empty if the build has an input that cannot be read, such as a URL
     * @param commit the Git commit that is checked out in the context
     */
    record Inputs(Optional<String> digest, Optional<String> commit) {}

    /** Returns a digest of a local image that, unlike the image's ID, is the same on every engine. */
    default Optional<String> contentDigest(String image) throws InterruptedException {
        return find(image).map(Present::id);
    }

    /**
     * Pulls an image that the swarm stores, and gives the image the tags that a build would give it.
     *
     * @return false if the image is unavailable
     */
    default boolean pullAs(String image, List<String> tags) throws InterruptedException {
        return false;
    }

    /**
     * Waits until no other caller holds one of the tags, so that a concurrent build cannot move the tags.
     *
     * @param onWait runs once if the call has to wait
     */
    default TagLock lockTags(Set<String> tags, Runnable onWait) throws InterruptedException {
        return () -> {};
    }

    /** Closing the lock releases its tags. */
    interface TagLock extends AutoCloseable {
        @Override
        void close();
    }
}
