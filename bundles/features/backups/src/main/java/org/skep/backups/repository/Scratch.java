package org.skep.backups.repository;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.skep.api.SkepException;
import org.skep.api.file.DirectoryTree;
import org.skep.api.file.IoReasons;

/** A temporary directory in the state directory, from which files can be linked or renamed. */
public record Scratch(Path path) implements AutoCloseable {

    private static final String PARENT = "backup-scratch";

    public static Scratch create(Path stateDir) throws IOException {
        return new Scratch(Files.createTempDirectory(Files.createDirectories(stateDir.resolve(PARENT)), ""));
    }

    /** Deletes the directories that a crash has left. */
    public static void deleteAll(Path stateDir) throws IOException {
        DirectoryTree.delete(stateDir.resolve(PARENT));
    }

    public static SkepException failure(IOException cause) {
        return SkepException.resource(
                "BACKUP_FAILED",
                "cannot access the temporary files of the backup: " + IoReasons.of(cause),
                "check the free space of this node",
                cause);
    }

    @Override
    public void close() throws IOException {
        DirectoryTree.delete(path);
    }
}
