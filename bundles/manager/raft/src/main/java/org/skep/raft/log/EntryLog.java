package org.skep.raft.log;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.api.file.DurableFile;
import org.skep.daemon.StateCipher;

/**
 * A manager's durable Raft log: a snapshot, the entries after it, and the term and vote. Each write method returns only
 * after the data is on disk.
 *
 * <p>Entries are stored in segment files. Each snapshot starts a new segment, so that compaction only deletes files.
 * The data of entries and snapshots is encrypted; terms, votes and the internal flag are not.
 */
public final class EntryLog implements Closeable {

    private final LogFileWriter disk;
    private final Path directory;
    private final VoteFile vote;
    private final LogCipher logCipher;
    private final List<LogSegment> segments;
    private long snapshotIndex;
    /** The snapshot's last entry, encrypted. */
    private LogRecord snapshotLastRecord;
    /** Set after a failed write: the newest segment may end in invalid bytes, and accepts no more entries. */
    private boolean needsNewSegment;
    /** Set if the newest segment's file may have been replaced. */
    private boolean needsReopen;

    /** The preallocated space of the newest segment, or less. Lets {@link #reserve} return without waiting for a sync. */
    private volatile long spareBytes;

    private volatile boolean complete;
    private HighWaterMark highWaterMark;

    /** The last key version for which all files were found to use the current key. */
    private int checkedKeyVersion;

    private EntryLog(
            LogFileWriter disk,
            Path directory,
            LogCipher logCipher,
            VoteFile vote,
            List<LogSegment> segments,
            SnapshotFile snapshot,
            HighWaterMark highWaterMark) {
        this.disk = disk;
        this.highWaterMark = highWaterMark;
        this.complete = !MarkerFile.INCOMPLETE.exists(directory);
        this.directory = directory;
        this.logCipher = logCipher;
        this.vote = vote;
        this.segments = new ArrayList<>(segments);
        this.snapshotIndex = snapshot == null ? 0 : snapshot.index();
        this.snapshotLastRecord = snapshot == null ? null : snapshot.lastRecord();
    }

    /**
     * Opens or creates the log, and verifies the whole log. A write torn by a crash is dropped, because that write was
     * never acknowledged.
     *
     * @param appliedIndex entries up to this index must be in the log
     * @param cipher encrypts entries and snapshots
     * @throws DamagedLogException if the log is damaged; the log's content is left unchanged
     */
    public static EntryLog open(Path directory, long appliedIndex, StateCipher cipher) throws IOException {
        return open(LogFileWriter.LOCAL, directory, appliedIndex, cipher);
    }

    static EntryLog open(LogFileWriter disk, Path directory, long appliedIndex, StateCipher cipher) throws IOException {
        // Restrict the directory to its owner, because entries contain secrets.
        Files.createDirectories(
                directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        disk.syncDirectory(directory.toAbsolutePath().getParent());
        if (!VoteFile.exists(directory) && appliedIndex == 0 && isEmpty(directory)) {
            VoteFile.create(directory, 0);
        }
        EntryLog log = load(disk, directory, appliedIndex, new LogCipher(cipher));
        try {
            MarkerFile.SHORT.delete(directory);
            log.vote.migrateToSeparateBlocks();
            SnapshotDraft.discard(directory);
            if (!log.segments.isEmpty()) {
                log.newestSegment().recover();
            }
            return log;
        } catch (IOException e) {
            log.close();
            throw e;
        }
    }

    /** Verifies a log as far as possible without its key, and changes nothing. */
    static void check(Path directory) throws IOException {
        load(LogFileWriter.LOCAL, directory, 0, LogCipher.withoutKey()).close();
    }

    private static boolean isEmpty(Path directory) throws IOException {
        return LogSegment.files(directory).isEmpty() && !Files.exists(SnapshotFile.path(directory));
    }

    private static EntryLog load(LogFileWriter disk, Path directory, long appliedIndex, LogCipher logCipher)
            throws IOException {
        if (!VoteFile.exists(directory)) {
            throw isEmpty(directory)
                    ? missingEntries(directory, 0, appliedIndex)
                    : new DamagedLogException(VoteFile.path(directory), 0, "it is missing, but the log exists");
        }
        Optional<SnapshotFile> snapshot = SnapshotFile.find(directory);
        HighWaterMark storedMark = HighWaterMark.read(directory);
        List<LogSegment> segments = new ArrayList<>();
        VoteFile vote = VoteFile.open(directory);
        try {
            openAll(
                    LogSegment.files(directory),
                    snapshot.map(SnapshotFile::index).orElse(0L),
                    appliedIndex,
                    segments);
            EntryLog log = new EntryLog(disk, directory, logCipher, vote, segments, snapshot.orElse(null), storedMark);
            if (log.lastIndex() < appliedIndex) {
                MarkerFile.SHORT.create(directory);
                throw missingEntries(directory, log.lastIndex(), appliedIndex);
            }
            return log;
        } catch (IOException | RuntimeException e) {
            vote.close();
            for (LogSegment segment : segments) {
                segment.close();
            }
            throw e;
        }
    }

    private static DamagedLogException missingEntries(Path directory, long endIndex, long appliedIndex) {
        return new DamagedLogException(
                directory,
                0,
                "it ends with entry " + endIndex + ", but entry " + appliedIndex + " was already applied");
    }

    /** Opens the segments with entries after the snapshot. Older segments are leftovers from a crash. */
    private static void openAll(List<Path> files, long snapshotIndex, long appliedIndex, List<LogSegment> segments)
            throws IOException {
        long expectedIndex = snapshotIndex + 1;
        for (int i = 0; i < files.size(); i++) {
            boolean isLast = i == files.size() - 1;
            if (!isLast && LogSegment.firstIndex(files.get(i + 1)) <= snapshotIndex + 1) {
                continue;
            }
            LogSegment segment = LogSegment.open(files.get(i), isLast, appliedIndex);
            segments.add(segment);
            boolean isContiguous = segments.size() == 1
                    ? segment.firstIndex() <= expectedIndex
                    : segment.firstIndex() == expectedIndex;
            if (!isContiguous) {
                throw new DamagedLogException(
                        segment.file(),
                        0,
                        "it starts with entry " + segment.firstIndex() + ", but entry " + expectedIndex
                                + " is missing");
            }
            expectedIndex = segment.nextIndex();
        }
    }

    /** Returns the index of the snapshot's last entry, or 0 without a snapshot. */
    public synchronized long snapshotIndex() {
        return snapshotIndex;
    }

    /**
     * Returns a reader for the snapshot's decrypted content. The reader stays usable after a newer snapshot replaces
     * the file.
     */
    public synchronized Optional<StateCipher.Text> snapshot() throws IOException {
        return snapshotIndex == 0 ? Optional.empty() : Optional.of(read(SnapshotFile.path(directory)));
    }

    /** Returns a reader for the decrypted content of a completed draft. */
    public StateCipher.Text read(SnapshotDraft draft) throws IOException {
        return read(draft.file());
    }

    private StateCipher.Text read(Path file) throws IOException {
        SnapshotFile found = SnapshotFile.read(file);
        try {
            return logCipher.open(found.index(), found.content());
        } catch (SkepException e) {
            throw decryptionFailure(file, "it", e);
        }
    }

    public synchronized long lastIndex() {
        return segments.isEmpty()
                ? snapshotIndex
                : Math.max(snapshotIndex, newestSegment().nextIndex() - 1);
    }

    private LogSegment newestSegment() {
        return segments.getLast();
    }

    /** Returns the entry at this index. Of the entries in the snapshot, only the last is available. */
    public synchronized Optional<LogRecord> get(long index) throws IOException {
        Optional<LogRecord> encrypted = getEncrypted(index);
        try {
            return encrypted.map(record -> logCipher.open(index, record));
        } catch (SkepException e) {
            throw decryptionFailure(
                    index == snapshotIndex
                            ? SnapshotFile.path(directory)
                            : segmentOf(index).file(),
                    "entry " + index,
                    e);
        }
    }

    private Optional<LogRecord> getEncrypted(long index) throws IOException {
        if (index == snapshotIndex) {
            return Optional.ofNullable(snapshotLastRecord);
        }
        LogSegment segment = index < snapshotIndex ? null : segmentOf(index);
        return segment == null ? Optional.empty() : Optional.of(segment.get(index));
    }

    private static IOException decryptionFailure(Path file, String subject, SkepException cause) {
        return new IOException(
                file + ": " + subject + " was not encrypted by this node, or was modified: " + cause.getMessage(),
                cause);
    }

    /** Returns the term of an entry at or after the snapshot index; 0 for index 0. */
    public synchronized long term(long index) {
        if (index == snapshotIndex) {
            return snapshotLastRecord == null ? 0 : snapshotLastRecord.term();
        }
        LogSegment segment = segmentOf(index);
        if (segment == null) {
            throw new IllegalArgumentException("no entry " + index);
        }
        return segment.term(index);
    }

    /** Returns whether the entry is internal to Raft, such as a membership change. */
    public synchronized boolean isInternal(long index) {
        LogSegment segment = segmentOf(index);
        return segment != null && segment.internal(index);
    }

    private LogSegment segmentOf(long index) {
        for (int i = segments.size() - 1; i >= 0; i--) {
            if (segments.get(i).contains(index)) {
                return segments.get(i);
            }
        }
        return null;
    }

    /**
     * Appends records. After a failure, {@link #lastIndex} shows how many were written.
     *
     * @throws WriteInDoubtException if the unwritten records may reappear after a crash
     */
    public synchronized void append(List<LogRecord> records) throws IOException {
        if (records.isEmpty()) {
            return;
        }
        LogSegment segment = writableSegment();
        List<LogRecord> encrypted = new ArrayList<>(records.size());
        for (LogRecord record : records) {
            encrypted.add(logCipher.encrypt(segment.nextIndex() + encrypted.size(), record));
        }
        try {
            segment.append(encrypted);
            spareBytes = segment.spareBytes();
        } catch (IOException e) {
            spareBytes = 0;
            // The page cache cannot be trusted after a failed sync, so continue in a new segment.
            needsNewSegment = true;
            trimAfterFailure(e);
            throw e;
        }
    }

    /**
     * Allocates disk space for this many further bytes of entries. The space is part of the newest segment, because a
     * task that fills the disk would take the space of a separate file as soon as that file is deleted. Unused space
     * survives a restart.
     */
    public void reserve(long bytes) throws IOException {
        if (spareBytes < bytes) {
            synchronized (this) {
                LogSegment segment = writableSegment();
                segment.reserve(bytes);
                spareBytes = segment.spareBytes();
            }
        }
    }

    /** Frees the unused space from {@link #reserve}. */
    public synchronized void releaseReserve() throws IOException {
        spareBytes = 0;
        if (!segments.isEmpty()) {
            newestSegment().releaseReserve();
        }
    }

    private void trimAfterFailure(IOException failure) throws WriteInDoubtException {
        try {
            newestSegment().trim();
        } catch (IOException e) {
            failure.addSuppressed(e);
            throw new WriteInDoubtException(failure);
        }
    }

    private LogSegment writableSegment() throws IOException {
        reopenIfNeeded();
        if (!needsNewSegment && !segments.isEmpty() && newestSegment().nextIndex() > snapshotIndex) {
            return newestSegment();
        }
        if (!segments.isEmpty()) {
            newestSegment().trim();
        }
        long first = lastIndex() + 1;
        // Drop segments that cannot precede the new segment: an empty segment has the file name that the new segment
        // needs, and a segment that ends before the snapshot would leave a gap.
        while (!segments.isEmpty()
                && (newestSegment().firstIndex() == first || newestSegment().nextIndex() < first)) {
            dropNewest();
        }
        segments.add(LogSegment.create(disk, directory, first));
        needsNewSegment = false;
        return newestSegment();
    }

    private void dropNewest() throws IOException {
        LogSegment dropped = segments.removeLast();
        dropped.close();
        DurableFile.delete(dropped.file());
    }

    /**
     * Starts a local snapshot.
     *
     * @param index the snapshot's last entry, which must be in the log
     */
    public synchronized SnapshotDraft draft(long index) throws IOException {
        // Encrypt the last entry again, because the key may have been rotated.
        LogRecord lastRecord = logCipher.encrypt(
                index, get(index).orElseThrow(() -> new IllegalArgumentException("no entry " + index)));
        return new SnapshotDraft(directory, SnapshotDraft.Origin.OWN, logCipher, index, lastRecord);
    }

    /** Starts a snapshot that is received from the leader, for {@link #reset}. */
    public SnapshotDraft draft(long index, long term) {
        LogRecord lastRecord = logCipher.encrypt(index, new LogRecord(term, false, new byte[0]));
        return new SnapshotDraft(directory, SnapshotDraft.Origin.LEADER, logCipher, index, lastRecord);
    }

    /**
     * Replaces the snapshot and drops the entries that it covers.
     *
     * @return false if a newer snapshot exists, such as one from the leader
     */
    public synchronized boolean adopt(SnapshotDraft draft) throws IOException {
        if (draft.index() <= snapshotIndex) {
            draft.discard();
            return false;
        }
        draft.publish();
        snapshotIndex = draft.index();
        snapshotLastRecord = draft.lastRecord();
        long reserved = segments.isEmpty() ? 0 : newestSegment().reservedBytes();
        spareBytes = 0;
        if (!needsNewSegment
                && !segments.isEmpty()
                && newestSegment().nextIndex() > newestSegment().firstIndex()) {
            newestSegment().trim();
            segments.add(LogSegment.create(disk, directory, lastIndex() + 1));
        }
        while (segments.size() > 1 && segments.get(1).firstIndex() <= snapshotIndex + 1) {
            LogSegment old = segments.remove(0);
            old.close();
            DurableFile.delete(old.file());
        }
        reserve(reserved);
        return true;
    }

    /**
     * Returns whether any file is still encrypted with an earlier key, in which case the caller takes a snapshot to
     * replace the file. This matters after an unlock key rotation, because the entry that holds the new unlock key is
     * encrypted with the old data key.
     */
    public synchronized boolean hasOutdatedKey() throws IOException {
        int version = logCipher.keyVersion();
        if (version == checkedKeyVersion) {
            return false;
        }
        if (snapshotLastRecord != null && logCipher.isOutdated(snapshotIndex, snapshotLastRecord)) {
            return true;
        }
        // Entries are encrypted in order, so it is enough to check the oldest.
        LogSegment oldest = segments.isEmpty() ? null : segments.get(0);
        if (oldest != null
                && oldest.contains(oldest.firstIndex())
                && logCipher.isOutdated(oldest.firstIndex(), oldest.get(oldest.firstIndex()))) {
            return true;
        }
        checkedKeyVersion = version;
        return false;
    }

    /** Returns the furthest position that the log reached before any truncation. */
    public synchronized HighWaterMark highWaterMark() {
        return highWaterMark;
    }

    private void raiseHighWaterMark(HighWaterMark furthest) throws IOException {
        HighWaterMark next = highWaterMark.max(furthest);
        next.write(directory);
        highWaterMark = next;
    }

    private void raiseHighWaterMarkToLogEnd() throws IOException {
        raiseHighWaterMark(new HighWaterMark(term(lastIndex()), lastIndex()));
    }

    /** Replaces the whole log with a snapshot from the leader. */
    public synchronized void reset(SnapshotDraft draft) throws IOException {
        raiseHighWaterMarkToLogEnd();
        draft.publish();
        snapshotIndex = draft.index();
        snapshotLastRecord = draft.lastRecord();
        while (!segments.isEmpty()) {
            dropNewest();
        }
        needsNewSegment = false;
        needsReopen = false;
    }

    /** Deletes the entry at this index and all later entries, which conflict with the leader's log. */
    public synchronized void deleteFrom(long index) throws IOException {
        reopenIfNeeded();
        if (needsNewSegment && !segments.isEmpty()) {
            newestSegment().trim();
        }
        raiseHighWaterMarkToLogEnd();
        while (!segments.isEmpty() && newestSegment().firstIndex() >= index) {
            dropNewest();
        }
        if (segments.isEmpty() || newestSegment().nextIndex() <= index) {
            return;
        }
        LogSegment old = newestSegment();
        LogSegment next;
        try {
            next = old.replaceWithEntriesBefore(index, disk);
        } catch (IOException e) {
            needsNewSegment = true;
            needsReopen = true;
            reopenAfterFailure(e);
            throw e;
        }
        segments.set(segments.size() - 1, next);
        old.close();
    }

    private void reopenAfterFailure(IOException failure) {
        try {
            reopenIfNeeded();
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
    }

    /** Reopens the newest segment by name, because writes to a replaced file would be lost. */
    private void reopenIfNeeded() throws IOException {
        if (needsReopen) {
            LogSegment reopened = LogSegment.open(newestSegment().file(), true, 0);
            newestSegment().close();
            segments.set(segments.size() - 1, reopened);
            needsReopen = false;
        }
    }

    /**
     * Returns whether the log holds all entries that this manager has acknowledged. Entries may be missing after the
     * log was repaired or deleted.
     */
    public boolean isComplete() {
        return complete;
    }

    /** Records that acknowledged entries may be missing. */
    public synchronized void markIncomplete() throws IOException {
        MarkerFile.INCOMPLETE.create(directory);
        complete = false;
    }

    /**
     * Records that no acknowledged entries are missing. Entries up to the high-water mark that are no longer in the log
     * were never committed.
     */
    public synchronized void complete(HighWaterMark furthest) throws IOException {
        raiseHighWaterMark(furthest);
        MarkerFile.INCOMPLETE.delete(directory);
        complete = true;
    }

    public long currentTerm() {
        return vote.current().term();
    }

    /** Returns the encoded address of the candidate that this manager voted for in the current term; empty if none. */
    public byte[] votedFor() {
        return vote.current().vote();
    }

    /** Stores the term and the vote. */
    public void vote(long term, byte[] votedFor) throws IOException {
        vote.set(new VoteFile.Vote(term, votedFor));
    }

    public synchronized long bytes() {
        long bytes = 0;
        for (LogSegment segment : segments) {
            bytes += segment.end();
        }
        return bytes;
    }

    @Override
    public synchronized void close() throws IOException {
        vote.close();
        for (LogSegment segment : segments) {
            segment.close();
        }
    }
}
