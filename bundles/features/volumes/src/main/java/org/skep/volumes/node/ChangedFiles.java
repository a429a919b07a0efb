package org.skep.volumes.node;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Iterator;
import java.util.Optional;
import java.util.stream.Stream;

/** The entries of a directory tree whose inodes have changed after a time. Programs cannot set that time. */
record ChangedFiles(Path root, FileTime since) {
    /** rsync copies a smaller file as fast as its blocks are updated. */
    private static final long MIN_COMPARED_BYTES = 1 << 20;

    boolean isEmpty() throws IOException {
        try (Stream<Path> entries = Files.walk(root)) {
            for (Iterator<Path> each = entries.iterator(); each.hasNext(); ) {
                if (hasChanged(each.next())) {
                    return false;
                }
            }
            return true;
        }
    }

    /**
     * Updates or deletes the copy of each changed file, because rsync would trust an equal size and modification time,
     * and would need seconds for each changed gigabyte.
     */
    void updateContents(Path copyRoot) throws IOException {
        BlockCopier blocks = new BlockCopier();
        Files.walkFileTree(root, new SimpleFileVisitor<>() {
            // The directory above the current entry that may have been renamed.
            private Optional<Path> renamed = Optional.empty();

            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes)
                    throws IOException {
                // A symbolic link in the copy must not lead a write out of the copy.
                if (!Files.isDirectory(copyRoot.resolve(root.relativize(directory)), LinkOption.NOFOLLOW_LINKS)) {
                    return FileVisitResult.SKIP_SUBTREE;
                }
                if (renamed.isEmpty() && mayBeRenamed(directory)) {
                    renamed = Optional.of(directory);
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path directory, IOException failure) throws IOException {
                renamed = renamed.filter(above -> !above.equals(directory));
                return super.postVisitDirectory(directory, failure);
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                Path copy = copyRoot.resolve(root.relativize(file));
                if ((hasChanged(file) || renamed.isPresent())
                        && attributes.isRegularFile()
                        && Files.isRegularFile(copy, LinkOption.NOFOLLOW_LINKS)) {
                    update(file, attributes, copy, blocks);
                }
                return FileVisitResult.CONTINUE;
            }
        });
    }

    private static void update(Path file, BasicFileAttributes attributes, Path copy, BlockCopier blocks)
            throws IOException {
        if ((int) Files.getAttribute(copy, "unix:nlink") > 1) {
            Files.delete(copy);
        } else if (attributes.size() >= MIN_COMPARED_BYTES && Files.isWritable(copy)) {
            blocks.copyDifferences(file, copy);
            Files.setLastModifiedTime(copy, attributes.lastModifiedTime());
        } else if (Files.mismatch(file, copy) >= 0) {
            Files.delete(copy);
        }
    }

    /** A rename changes the directory and its new parent, but not the files, whose copies may be other files. */
    boolean mayBeRenamed(Path directory) throws IOException {
        return !directory.equals(root) && hasChanged(directory) && hasChanged(directory.getParent());
    }

    boolean hasChanged(Path entry) throws IOException {
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException();
        }
        return ((FileTime) Files.getAttribute(entry, "unix:ctime", LinkOption.NOFOLLOW_LINKS)).compareTo(since) > 0;
    }
}
