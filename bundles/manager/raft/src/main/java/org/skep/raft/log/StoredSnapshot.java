package org.skep.raft.log;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.skep.daemon.StateCipher;

/** The snapshot of a log that is not open. */
public record StoredSnapshot(long index, long term, StateCipher.Text content) {

    public static Optional<StoredSnapshot> read(Path directory, StateCipher cipher) throws IOException {
        Path path = SnapshotFile.path(directory);
        if (!Files.exists(path)) {
            return Optional.empty();
        }
        SnapshotFile file = SnapshotFile.read(path);
        return Optional.of(new StoredSnapshot(
                file.index(), file.lastRecord().term(), new LogCipher(cipher).open(file.index(), file.content())));
    }
}
