package org.skep.api.runtime;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/**
 * Distinguishes a directory from another directory with the same path, such as the mount point of an unmounted disk.
 *
 * @param inode empty if the path is missing or cannot be read
 * @param mountPoint for a missing path, the mount point of the nearest parent that exists; empty if unknown
 */
public record PathIdentity(String inode, String mountPoint) {
    /** Reads this process's file system. */
    public static PathIdentity of(Path path) {
        try {
            Path existing = nearestExisting(path);
            Path mountPoint = existing.toRealPath();
            Object device = Files.getAttribute(mountPoint, "unix:dev");
            while (mountPoint.getParent() != null
                    && device.equals(Files.getAttribute(mountPoint.getParent(), "unix:dev"))) {
                mountPoint = mountPoint.getParent();
            }
            return new PathIdentity(
                    existing.equals(path) ? Files.getAttribute(path, "unix:ino").toString() : "",
                    mountPoint.toString());
        } catch (IOException e) {
            return new PathIdentity("", "");
        }
    }

    /** Stops at a broken link and at a path that cannot be read, whose file system is unknown. */
    static Path nearestExisting(Path path) {
        Path existing = path;
        while (existing.getParent() != null && Files.notExists(existing, LinkOption.NOFOLLOW_LINKS)) {
            existing = existing.getParent();
        }
        return existing;
    }
}
