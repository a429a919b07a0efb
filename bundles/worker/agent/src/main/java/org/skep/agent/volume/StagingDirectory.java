package org.skep.agent.volume;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import org.skep.api.SkepException;
import org.skep.api.file.DirectoryTree;

/** The directory that receives a volume during a move. It is beside the volume's directory, and tasks never mount it. */
public record StagingDirectory(Path volume) {
    /** Allows for file systems whose timestamps are coarser than the clock. */
    private static final Duration TIMESTAMP_MARGIN = Duration.ofSeconds(2);

    public Path path() {
        return volume.resolveSibling("_incoming");
    }

    void delete() throws IOException {
        DirectoryTree.delete(path());
    }

    /** Starts with an empty directory, because an interrupted copy may have left files that only appear up to date. */
    public void reset(long requiredBytes) throws IOException {
        delete();
        long free = Files.getFileStore(volume).getUsableSpace();
        if (free < requiredBytes) {
            throw SkepException.state(
                    "NO_SPACE",
                    "the volume needs " + (requiredBytes >> 20) + " MiB, but only " + (free >> 20) + " MiB are free in "
                            + volume.getParent(),
                    "");
        }
        Files.createDirectory(path());
    }

    /**
     * Makes the next copy read the files again that were modified during this copy. rsync compares sizes and
     * modification times, but further writes to such a file may leave both unchanged: writes within one clock tick, and
     * writes to a mapped page that is already dirty.
     */
    public void invalidateFilesModifiedSince(Instant start) throws IOException {
        FileTime limit = FileTime.from(start.minus(TIMESTAMP_MARGIN));
        Files.walkFileTree(path(), new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                if (attributes.isRegularFile() && attributes.lastModifiedTime().compareTo(limit) >= 0) {
                    Files.setLastModifiedTime(file, FileTime.fromMillis(0));
                }
                return FileVisitResult.CONTINUE;
            }
        });
    }

    /** Replaces the volume's directory atomically. The kernel refuses that unless the volume's directory is empty. */
    public void install() throws IOException {
        Files.move(path(), volume, StandardCopyOption.ATOMIC_MOVE);
        try (FileChannel parent = FileChannel.open(volume.getParent())) {
            parent.force(true);
        }
    }
}
