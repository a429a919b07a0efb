package org.skep.api.mount;

import java.nio.file.Path;
import java.util.Optional;

/** Mounts and unmounts file systems on this host. */
public interface Mounter {

    /**
     * Mounts a file system at a directory.
     *
     * @throws MountException with the error message of the kernel or the server
     */
    void mount(Origin origin, Path directory) throws InterruptedException;

    /**
     * Unmounts a directory, even if its server is unreachable or the mount is busy.
     *
     * @throws MountException if the forced unmount also fails
     */
    void unmount(Path directory) throws InterruptedException;

    /** Returns the source that is mounted at the directory, or empty if there is none. */
    Optional<String> mounted(Path directory);

    /** A mount or unmount failure, with a one-line message. */
    final class MountException extends RuntimeException {
        public MountException(String message) {
            super(message);
        }
    }
}
