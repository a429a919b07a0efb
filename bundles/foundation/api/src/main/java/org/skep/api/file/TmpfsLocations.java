package org.skep.api.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.skep.api.SkepException;

/** Finds a memory-backed directory on this host. Files there survive a daemon restart, but not a reboot. */
public final class TmpfsLocations {

    private static final Set<String> MEMORY_FILE_SYSTEM_TYPES = Set.of("tmpfs", "ramfs");

    private TmpfsLocations() {}

    public static boolean isAvailable() {
        return candidates().stream().anyMatch(TmpfsLocations::isWritableTmpfs);
    }

    /** @throws SkepException if this host has no writable tmpfs */
    public static Path find() {
        return candidates().stream()
                .filter(TmpfsLocations::isWritableTmpfs)
                .findFirst()
                .orElseThrow(() -> SkepException.resource(
                        "NO_MEMORY_FILES",
                        "this node cannot store secrets and configs in memory: none of " + candidates()
                                + " is a tmpfs that skepd may write to",
                        "mount a tmpfs at /run",
                        null));
    }

    private static List<Path> candidates() {
        return Stream.of(System.getenv("SKEPD_TMPFS"), "/run", System.getenv("XDG_RUNTIME_DIR"), "/dev/shm")
                .filter(directory -> directory != null && !directory.isEmpty())
                .map(Path::of)
                .toList();
    }

    private static boolean isWritableTmpfs(Path directory) {
        try {
            return Files.isWritable(directory)
                    && MEMORY_FILE_SYSTEM_TYPES.contains(
                            Files.getFileStore(directory).type());
        } catch (IOException e) {
            // A file system of an unknown type may be a disk.
            return false;
        }
    }
}
