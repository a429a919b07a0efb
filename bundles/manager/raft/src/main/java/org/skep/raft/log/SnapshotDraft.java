package org.skep.raft.log;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.skep.api.file.DurableFile;

/** A snapshot that is being written to a temporary file while the log stays in use. */
public final class SnapshotDraft {

    /** Whether the snapshot is local or from the leader. There is at most one draft of each origin. */
    enum Origin {
        OWN("snapshot.draft"),
        LEADER("snapshot.received");

        private final String file;

        Origin(String file) {
            this.file = file;
        }
    }

    /** Draft files that older versions may have left after a crash. */
    private static final List<String> LEGACY_DRAFT_NAMES = List.of("snapshot.new", "snapshot.draft.new");

    private static final int BUFFER_BYTES = 64 << 10;

    private final Path file;
    private final LogCipher cipher;
    private final long index;
    private final LogRecord lastRecord;

    SnapshotDraft(Path directory, Origin origin, LogCipher cipher, long index, LogRecord lastRecord) {
        file = directory.resolve(origin.file);
        this.cipher = cipher;
        this.index = index;
        this.lastRecord = lastRecord;
    }

    /** Opens the stream for the content. Close it, then call {@link #complete}. May be called on any thread. */
    public OutputStream open() throws IOException {
        OutputStream content = SnapshotFile.create(file, lastRecord);
        try {
            return new BufferedOutputStream(cipher.encryptingStream(index, content), BUFFER_BYTES);
        } catch (IOException e) {
            content.close();
            throw e;
        }
    }

    /** Writes the header and syncs the file. */
    public void complete() throws IOException {
        SnapshotFile.complete(file, index, lastRecord);
    }

    /** Returns the size of a completed draft on disk. */
    public long bytes() throws IOException {
        return Files.size(file());
    }

    Path file() {
        return file;
    }

    public long index() {
        return index;
    }

    /** Returns the snapshot's last entry, encrypted. */
    LogRecord lastRecord() {
        return lastRecord;
    }

    /** Atomically replaces the current snapshot with this draft. */
    void publish() throws IOException {
        DurableFile.rename(file, SnapshotFile.path(file.getParent()));
    }

    /** Deletes an unused draft, to free disk space for the log. */
    public void discard() throws IOException {
        Files.deleteIfExists(file);
    }

    /** Deletes drafts left by a crash. */
    static void discard(Path directory) throws IOException {
        for (Origin origin : Origin.values()) {
            Files.deleteIfExists(directory.resolve(origin.file));
        }
        for (String legacyName : LEGACY_DRAFT_NAMES) {
            Files.deleteIfExists(directory.resolve(legacyName));
        }
    }
}
