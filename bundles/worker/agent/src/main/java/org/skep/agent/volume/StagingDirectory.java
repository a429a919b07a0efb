package org.skep.agent.volume;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.file.DirectoryTree;
import org.skep.api.file.DurableFile;
import org.skep.api.util.ChildProcess;

/**
 * The directory that receives the data of a volume during a move or a restore. It is beside the volume's directory, so
 * that the data is replaced by renaming. Tasks never mount it.
 */
public record StagingDirectory(Path volume, Path path) {
    /** Allows for file systems whose timestamps are coarser than the clock. */
    private static final Duration TIMESTAMP_MARGIN = Duration.ofSeconds(2);

    public static StagingDirectory forMove(Path volume) {
        return new StagingDirectory(volume, volume.resolveSibling("_incoming"));
    }

    public static StagingDirectory forRestore(Path volume) {
        return new StagingDirectory(volume, volume.resolveSibling("_restore"));
    }

    public void delete() throws IOException {
        DirectoryTree.delete(path);
    }

    /** Starts with an empty directory, because an interrupted copy may have left files that only appear up to date. */
    public void reset(String content, long requiredBytes) throws IOException {
        delete();
        long free = Files.getFileStore(volume).getUsableSpace();
        if (free < requiredBytes) {
            throw SkepException.state(
                    "NO_SPACE",
                    content + " needs " + (requiredBytes >> 20) + " MiB, but only " + (free >> 20) + " MiB are free in "
                            + volume.getParent(),
                    "free some space, or choose another node");
        }
        Files.createDirectory(path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    /**
     * Makes the next copy read the files again that were modified during this copy. rsync compares sizes and
     * modification times, but further writes to such a file may leave both unchanged: writes within one clock tick, and
     * writes to a mapped page that is already dirty.
     */
    public void invalidateFilesModifiedSince(Instant start) throws IOException {
        FileTime limit = FileTime.from(start.minus(TIMESTAMP_MARGIN));
        Files.walkFileTree(path, new SimpleFileVisitor<>() {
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
        DurableFile.rename(path, volume);
    }

    /** Writes a restore's download to disk, which restic does not do, and deletes the leftovers of an earlier restore. */
    public void completeDownload() throws IOException, InterruptedException {
        restored();
        DirectoryTree.delete(replaced());
        flush(path);
    }

    /** Replaces the data with the only entry of a restore's directory, and keeps the previous data until {@link #cleanUp}. */
    public void replace() throws IOException {
        Path restored = restored();
        Files.move(volume, replaced(), StandardCopyOption.ATOMIC_MOVE);
        try {
            Files.move(restored, volume, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            Files.move(replaced(), volume, StandardCopyOption.ATOMIC_MOVE);
            throw e;
        }
        DurableFile.syncDirectory(volume.getParent());
    }

    /** Puts the previous data back if {@link #replace} was interrupted between its renames. */
    void rollBack() throws IOException {
        if (Files.exists(replaced()) && Files.exists(path) && !entries().isEmpty()) {
            // This also replaces an empty directory that the engine has created meanwhile.
            DurableFile.rename(replaced(), volume);
        }
    }

    /** Keeps the replaced data unless the download was installed. */
    public void cleanUp() throws IOException {
        if (Files.exists(path) && entries().isEmpty()) {
            DirectoryTree.delete(replaced());
        }
        delete();
    }

    /** Returns the volume's directory within a download. */
    public Path restored() throws IOException {
        List<Path> entries = entries();
        if (entries.size() != 1 || !Files.isDirectory(entries.get(0), LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException("the snapshot does not consist of one directory");
        }
        return entries.get(0);
    }

    private List<Path> entries() throws IOException {
        try (Stream<Path> entries = Files.list(path)) {
            return entries.toList();
        }
    }

    private Path replaced() {
        return volume.resolveSibling("_replaced");
    }

    /** Writes the directory's file system to disk. */
    public static void flush(Path directory) throws IOException, InterruptedException {
        ChildProcess.Result sync = ChildProcess.run("sync", "-f", directory.toString());
        if (sync.status() != 0) {
            throw new IOException(sync.output().strip());
        }
    }
}
