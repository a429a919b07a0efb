package org.skep.images.internal;

import org.skep.api.SkepException;
import org.skep.protocol.value.ByteSize;

/**
 * The limits of a manager's blobs.
 *
 * @param quota the maximum size of all blobs and uploads, in bytes
 * @param reserve the disk space that must stay free for the Raft log, in bytes
 */
record StorageLimits(long quota, long reserve) {

    private static final String REMOVE_IMAGES =
            "run \"image prune --all\", run \"image rm --force\" for images that \"image ls\" marks (history)";

    /** Copies from other managers are exempt from the quota, because the swarm has already accepted their images. */
    StorageLimits withoutQuota() {
        return new StorageLimits(Long.MAX_VALUE, reserve);
    }

    /** @throws SkepException if a write would exceed a limit */
    void check(long usedAfterWrite, long freeAfterWrite) {
        if (usedAfterWrite > quota) {
            throw SkepException.resource(
                    RegistryErrors.STORE_FULL,
                    "cannot store the image: the swarm's images would exceed their quota of " + ByteSize.print(quota),
                    REMOVE_IMAGES + ", or raise the quota with \"plugin set images quota=SIZE\"",
                    null);
        }
        if (freeAfterWrite < reserve) {
            throw SkepException.resource(
                    RegistryErrors.STORE_FULL,
                    "cannot store the image: a manager's disk would have less than its reserve of "
                            + ByteSize.print(reserve) + " free",
                    REMOVE_IMAGES + ", or free space in the file system of the state directory",
                    null);
        }
    }
}
