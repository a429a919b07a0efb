package org.skep.api.runtime;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;

/** Describes the source of a bind mount on a host. */
public enum PathStatus {
    MISSING,
    /** A directory without files. The directory may have empty subdirectories, and {@code lost+found}. */
    EMPTY,
    PRESENT;

    private static final int MAX_DIRECTORIES = 100;

    /** Reads this process's file system. A directory that cannot be read counts as having files. */
    public static PathStatus of(Path path) {
        if (!Files.exists(path)) {
            return MISSING;
        }
        try {
            Deque<Path> unread = new ArrayDeque<>(List.of(path.toRealPath()));
            for (int directories = 0; !unread.isEmpty(); directories++) {
                Path next = unread.remove();
                if (directories == MAX_DIRECTORIES || !Files.isDirectory(next, LinkOption.NOFOLLOW_LINKS)) {
                    return PRESENT;
                }
                try (Stream<Path> entries = Files.list(next)) {
                    // Only root can read that directory.
                    entries.filter(entry -> !entry.endsWith("lost+found"))
                            .limit(MAX_DIRECTORIES)
                            .forEach(unread::add);
                }
            }
            return EMPTY;
        } catch (IOException | UncheckedIOException e) {
            return PRESENT;
        }
    }
}
