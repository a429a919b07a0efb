package org.skep.agent.volume;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.file.DirectoryTree;
import org.skep.api.file.DurableFile;

/**
 * The temporary directories of a restore. They are siblings of the volume's directory, so that the data is replaced by
 * renaming.
 *
 * @param data the directory that tasks mount
 */
public record RestoreStaging(Path data) {

    /** The directory into which restic restores. The snapshot's only entry is the volume's directory. */
    public Path download() {
        return data.resolveSibling("_restore");
    }

    private Path replaced() {
        return data.resolveSibling("_replaced");
    }

    /** Creates an empty download directory, if the file system has room for the snapshot. */
    public void create(long sizeBytes) throws IOException {
        DirectoryTree.delete(download());
        long free = data.toFile().getUsableSpace();
        if (free < sizeBytes) {
            throw SkepException.resource(
                    "NO_SPACE",
                    "the snapshot needs " + sizeBytes + " bytes, but " + data.getParent() + " has " + free + " free",
                    "free some space, or choose another node with --to",
                    null);
        }
        Files.createDirectory(
                download(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    /** Writes the download to disk, which restic does not do, and deletes the leftovers of an earlier restore. */
    public void complete() throws IOException, InterruptedException {
        restored();
        DirectoryTree.delete(replaced());
        Process sync = new ProcessBuilder("sync", "-f", download().toString())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            if (sync.waitFor() != 0) {
                throw new IOException("cannot write " + download() + " to disk");
            }
        } finally {
            sync.destroy();
        }
    }

    public void install() throws IOException {
        Path restored = restored();
        Files.move(data, replaced(), StandardCopyOption.ATOMIC_MOVE);
        try {
            Files.move(restored, data, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            Files.move(replaced(), data, StandardCopyOption.ATOMIC_MOVE);
            throw e;
        }
        DurableFile.syncDirectory(data.getParent());
    }

    /** Puts the previous data back if {@link #install} was interrupted between its renames. */
    void rollBack() throws IOException {
        if (Files.exists(replaced()) && Files.exists(download()) && !entries().isEmpty()) {
            // This also replaces an empty directory that the engine has created meanwhile.
            Files.move(replaced(), data, StandardCopyOption.ATOMIC_MOVE);
            DurableFile.syncDirectory(data.getParent());
        }
    }

    public void deleteDownload() throws IOException {
        DirectoryTree.delete(download());
    }

    /** Keeps the replaced data unless the download was installed. */
    public void cleanUp() throws IOException {
        if (Files.exists(download()) && entries().isEmpty()) {
            DirectoryTree.delete(replaced());
        }
        deleteDownload();
    }

    private Path restored() throws IOException {
        List<Path> entries = entries();
        if (entries.size() != 1 || !Files.isDirectory(entries.get(0), LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException("the snapshot does not consist of one directory");
        }
        return entries.get(0);
    }

    private List<Path> entries() throws IOException {
        try (Stream<Path> entries = Files.list(download())) {
            return entries.toList();
        }
    }
}
