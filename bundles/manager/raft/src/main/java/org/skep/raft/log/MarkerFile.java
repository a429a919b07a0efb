package org.skep.raft.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.skep.api.file.DurableFile;

/** Empty files in the log's directory that flag a condition of the log. */
enum MarkerFile {
    /** The log was truncated or is new. The log may lack acknowledged entries until this manager has caught up. */
    INCOMPLETE("incomplete"),
    /**
     * The log ends before the last entry that the state file has applied. Only the daemon can detect this condition,
     * because reading the state file requires the key, so the daemon records it for {@link LogRepairTool}.
     */
    SHORT("short");

    private final String file;

    MarkerFile(String file) {
        this.file = file;
    }

    boolean exists(Path directory) {
        return Files.exists(directory.resolve(file));
    }

    void create(Path directory) throws IOException {
        DurableFile.write(directory.resolve(file), ByteBuffer.allocate(0));
    }

    void delete(Path directory) throws IOException {
        if (Files.deleteIfExists(directory.resolve(file))) {
            DurableFile.syncDirectory(directory);
        }
    }
}
