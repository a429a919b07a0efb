package org.skep.raft.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.skep.api.file.DurableFile;

/**
 * The position of the log's last entry before the log was truncated or lost. Peers may still remember that position
 * until the replacement entries arrive. Without this mark, the shorter log would be mistaken for a disk that was
 * restored from an old copy.
 *
 * @param term the entry's term; 0 if the log was never truncated
 */
public record HighWaterMark(long term, long index) {

    private static final String FILE_NAME = "high-water-mark";

    static Path path(Path directory) {
        return directory.resolve(FILE_NAME);
    }

    static HighWaterMark read(Path directory) throws IOException {
        Path file = path(directory);
        if (!Files.exists(file)) {
            return new HighWaterMark(0, 0);
        }
        ByteBuffer content = ByteBuffer.wrap(Files.readAllBytes(file));
        if (content.remaining() != 2 * Long.BYTES) {
            throw new DamagedLogException(file, 0, "it has the wrong length");
        }
        return new HighWaterMark(content.getLong(), content.getLong());
    }

    HighWaterMark max(HighWaterMark other) {
        return term < other.term || term == other.term && index < other.index ? other : this;
    }

    void write(Path directory) throws IOException {
        DurableFile.write(
                path(directory),
                ByteBuffer.allocate(2 * Long.BYTES).putLong(term).putLong(index).flip());
    }
}
