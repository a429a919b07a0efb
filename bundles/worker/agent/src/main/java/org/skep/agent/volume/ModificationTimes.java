package org.skep.agent.volume;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;

/**
 * Finds the newest modification time in a directory tree. {@code du --time} is no substitute: BusyBox lacks the option,
 * and uutils before 0.10.0 prints only the time of the top directory.
 */
public final class ModificationTimes {

    private ModificationTimes() {}

    /**
     * Returns the newest time of the directory and of all entries below it. Follows no symbolic link below the
     * directory. An entry that is deleted during the walk counts as a modification at that moment.
     *
     * @throws IOException if any part of the tree cannot be read, because that part may be the newest
     */
    public static Instant newest(Path directory) throws IOException, InterruptedException {
        NewestTimeVisitor visitor = new NewestTimeVisitor();
        Files.walkFileTree(directory.toRealPath(), visitor);
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        return visitor.newest;
    }

    private static final class NewestTimeVisitor extends SimpleFileVisitor<Path> {
        private Instant newest = Instant.MIN;

        @Override
        public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
            return add(attributes.lastModifiedTime().toInstant());
        }

        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            return add(attributes.lastModifiedTime().toInstant());
        }

        @Override
        public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
            if (failure instanceof NoSuchFileException) {
                return add(Instant.now());
            }
            throw failure;
        }

        private FileVisitResult add(Instant time) {
            if (time.isAfter(newest)) {
                newest = time;
            }
            return Thread.currentThread().isInterrupted() ? FileVisitResult.TERMINATE : FileVisitResult.CONTINUE;
        }
    }
}
