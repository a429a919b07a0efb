package org.skep.volumes.node;

import java.io.IOException;
import java.net.URI;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the changes during a move that rsync would miss, because it compares only sizes and modification times. Paths
 * are percent-encoded, because a file's name need not be text.
 */
record StalePaths(Path root) {

    /** File systems round their times. */
    private static final Duration MARGIN = Duration.ofSeconds(2);

    /** The paths must fit in one message. If they do not, the root stands for all files. */
    private static final int MAX_CHARACTERS = 1 << 20;

    /** On the source: returns the changed files with an old modification time, and the renamed directories. */
    List<String> findSince(Instant start) throws IOException {
        FileTime since = FileTime.from(start.minus(MARGIN));
        ChangedFiles changes = new ChangedFiles(root, since);
        int prefix = root.toUri().toString().length();
        List<String> paths = new ArrayList<>();
        Files.walkFileTree(root, new SimpleFileVisitor<>() {
            private long characters;

            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes)
                    throws IOException {
                return changes.mayBeRenamed(directory) ? add(directory) : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                return attributes.isRegularFile()
                                && attributes.lastModifiedTime().compareTo(since) < 0
                                && changes.hasChanged(file)
                        ? add(file)
                        : FileVisitResult.CONTINUE;
            }

            private FileVisitResult add(Path path) {
                paths.add(path.toUri().toString().substring(prefix));
                characters += paths.getLast().length();
                if (characters <= MAX_CHARACTERS) {
                    return FileVisitResult.SKIP_SUBTREE;
                }
                paths.clear();
                paths.add("");
                return FileVisitResult.TERMINATE;
            }
        });
        return paths;
    }

    /** On the destination: makes rsync compare the content of the files at or below these paths. */
    void invalidate(List<String> paths) throws IOException {
        for (String encoded : paths) {
            Path path = Path.of(URI.create(root.toUri() + encoded));
            // A symbolic link in the copy must not lead out of the copy.
            if (Files.exists(path) && path.toRealPath().startsWith(root.toRealPath())) {
                Files.walkFileTree(path, new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                        if (attributes.isRegularFile()) {
                            // A fixed time could be the file's own time, as in a reproducible build.
                            Files.setLastModifiedTime(file, FileTime.from(Instant.now()));
                        }
                        return FileVisitResult.CONTINUE;
                    }
                });
            }
        }
    }
}
