package org.skep.images;

import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.skep.api.runtime.RegistryCredentials;
import org.skep.api.runtime.SwarmImageName;

/**
 * Manages the images that the swarm stores. The service is always present, and its methods fail with
 * {@code NOT_A_MANAGER} on other nodes than managers. Thread-safe.
 */
public interface SwarmImages {

    /** Returns the images, sorted by repository, newest first. An image is listed once for each of its tags. */
    List<StoredImage> list() throws InterruptedException;

    /** Asks each manager which images it has. A manager that does not respond counts as having no image. */
    Copies countCopies() throws InterruptedException;

    /**
     * Stores the images in an archive from {@code docker save}, or in an OCI archive.
     *
     * @param name replaces the names in the archive, which must then have one image
     * @return the names of the stored images, with their digests
     */
    List<SwarmImageName> load(InputStream archive, Optional<SwarmImageName> name) throws InterruptedException;

    /**
     * Removes a tag. Also removes the image, if the image has no other tag or the name has a digest.
     *
     * @param force whether to remove an image that only earlier revisions use
     * @throws org.skep.api.SkepException {@code NOT_FOUND} or {@code IN_USE}
     */
    void remove(SwarmImageName name, boolean force) throws InterruptedException;

    /**
     * Removes the images that no service or revision uses.
     *
     * @param includeTagged whether to remove images that have a tag
     * @return the removed images
     */
    List<StoredImage> prune(boolean includeTagged, boolean dryRun) throws InterruptedException;

    /**
     * Returns new credentials for this node's registry. The credentials end when the daemon stops.
     *
     * @param isValid checked for each request with these credentials
     */
    RegistryCredentials credentials(BooleanSupplier isValid);

    /**
     * A stored image.
     *
     * @param name has a digest, and no tag if the image is untagged
     * @param bytes the stored size, including layers that other images share
     * @param platforms as {@code OS/ARCHITECTURE}
     * @param services the services whose current specification uses the image
     * @param inHistory whether an earlier revision uses the image
     */
    record StoredImage(
            SwarmImageName name,
            long bytes,
            List<String> platforms,
            Instant pushedAt,
            List<String> services,
            boolean inHistory) {}

    /**
     * The copies of the stored images.
     *
     * @param managers the number of managers in the swarm
     * @param byDigest the number of managers that have all blobs of an image, by the image's digest
     */
    record Copies(int managers, Map<String, Integer> byDigest) {}
}
