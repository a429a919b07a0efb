package org.skep.api.runtime;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Describes the source of a bind mount on a host. */
public enum PathStatus {
    MISSING,
    /** A directory without files. The directory may have empty subdirectories. */
    EMPTY,
    PRESENT;

    private static final int MAX_DIRECTORIES = 100;

    /** Reads this process's file system. A directory that cannot be read counts as having files. */
    public static PathStatus of(Path path) {
        if (!Files.exists(path)) {
            return MISSING;
        }
        try (Stream<Path> entries = Files.walk(path.toRealPath())) {
            long directories = entries.limit(MAX_DIRECTORIES)
                    .mapToLong(entry -> Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS) ? 1 : MAX_DIRECTORIES)
                    .sum();
            return directories < MAX_DIRECTORIES ? EMPTY : PRESENT;
        } catch (IOException | UncheckedIOException e) {
            return PRESENT;
        }
    }
}
