package org.skep.raft.internal;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.skep.daemon.StateCipher;
import org.skep.raft.core.RaftConfiguration;
import org.skep.raft.core.RaftEntry;
import org.skep.raft.core.RaftLogPosition;
import org.skep.raft.core.RaftMessage;
import org.skep.raft.core.RaftSnapshot;
import org.skep.raft.core.RaftStorage;
import org.skep.raft.core.Ready;
import org.skep.raft.core.Vote;
import org.skep.raft.log.EntryLog;
import org.skep.raft.log.HighWaterMark;
import org.skep.raft.log.LogRecord;
import org.skep.raft.log.SnapshotDraft;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adapts {@link EntryLog} to the storage interface of the Raft core. */
final class DiskRaftStorage implements RaftStorage {

    private static final Logger LOG = LoggerFactory.getLogger(DiskRaftStorage.class);

    private final EntryLog log;
    /** Caches entries that are written but not yet applied, because they are read next. */
    private final Map<Long, RaftEntry> unappliedEntries = new HashMap<>();
    /** The configuration in the snapshot. */
    private RaftConfiguration snapshotConfiguration = RaftConfiguration.NONE;
    /** The snapshot that is being received from the leader, or null. */
    private IncomingSnapshot incoming;

    private record IncomingSnapshot(SnapshotDraft draft, long term, OutputStream content) {}

    private DiskRaftStorage(EntryLog log) {
        this.log = log;
    }

    /** @param state restored from the snapshot if it is behind */
    static DiskRaftStorage open(EntryLog log, AppliedState state) throws IOException {
        DiskRaftStorage disk = open(log);
        if (log.snapshotIndex() > 0) {
            state.load(disk.snapshot());
        }
        return disk;
    }

    private static DiskRaftStorage open(EntryLog log) throws IOException {
        DiskRaftStorage disk = new DiskRaftStorage(log);
        if (log.snapshotIndex() > 0) {
            disk.snapshotConfiguration = AppliedState.readConfiguration(disk.snapshot());
        }
        return disk;
    }

    static RaftConfiguration lastConfiguration(EntryLog log) throws IOException {
        return open(log).configurations().lastEntry().getValue();
    }

    @Override
    public Vote vote() {
        return new Vote(log.currentTerm(), EntryEncoding.candidate(log.votedFor()));
    }

    void write(Vote vote) throws IOException {
        log.vote(vote.term(), EntryEncoding.vote(vote.candidate()));
    }

    @Override
    public boolean isComplete() {
        return log.isComplete();
    }

    void setComplete(boolean complete, RaftLogPosition highWaterMark) throws IOException {
        if (complete) {
            log.complete(new HighWaterMark(highWaterMark.lastTerm(), highWaterMark.lastIndex()));
        } else {
            log.markIncomplete();
        }
    }

    @Override
    public RaftLogPosition highWaterMark() {
        HighWaterMark mark = log.highWaterMark();
        return new RaftLogPosition(0, mark.term(), mark.index());
    }

    @Override
    public long snapshotIndex() {
        return log.snapshotIndex();
    }

    @Override
    public RaftSnapshot snapshot() {
        try {
            return snapshot(
                    log.snapshotIndex(),
                    log.term(log.snapshotIndex()),
                    log.snapshot().orElseThrow(() -> new IllegalStateException("there is no snapshot")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static RaftSnapshot snapshot(long index, long term, StateCipher.Text content) {
        return new RaftSnapshot(index, term, content.size(), content::read);
    }

    @Override
    public long lastIndex() {
        return log.lastIndex();
    }

    @Override
    public long term(long index) {
        return log.term(index);
    }

    @Override
    public RaftEntry get(long index) {
        RaftEntry entry = unappliedEntries.get(index);
        if (entry != null) {
            return entry;
        }
        try {
            LogRecord found = log.get(index).orElseThrow(() -> new IllegalStateException("there is no entry " + index));
            return EntryEncoding.entry(found.term(), found.internal(), found.data());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public NavigableMap<Long, RaftConfiguration> configurations() {
        NavigableMap<Long, RaftConfiguration> result = new TreeMap<>();
        result.put(log.snapshotIndex(), snapshotConfiguration);
        for (long index = log.snapshotIndex() + 1; index <= log.lastIndex(); index++) {
            if (log.isInternal(index) && get(index) instanceof RaftEntry.ConfigurationChange change) {
                result.put(index, change.configuration());
            }
        }
        return result;
    }

    /** Writes the entries. After a failure, the log holds only those that were written. */
    void write(Ready.Write write) throws IOException {
        // Discard any partially received snapshot: the leader is now sending entries instead.
        discardIncoming();
        if (write.from() <= log.lastIndex()) {
            unappliedEntries.keySet().removeIf(index -> index >= write.from());
            log.deleteFrom(write.from());
        }
        List<LogRecord> records = new ArrayList<>(write.entries().size());
        for (RaftEntry entry : write.entries()) {
            records.add(new LogRecord(entry.term(), EntryEncoding.isInternal(entry), EntryEncoding.data(entry)));
        }
        try {
            log.append(records);
        } finally {
            long index = write.from();
            for (RaftEntry entry : write.entries()) {
                if (index <= log.lastIndex()) {
                    unappliedEntries.put(index, entry);
                }
                index++;
            }
        }
    }

    /** Thread-safe. */
    void reserve(long bytes) throws IOException {
        log.reserve(bytes);
    }

    void releaseReserve() {
        try {
            log.releaseReserve();
        } catch (IOException e) {
            LOG.warn("Cannot free the reserved space of the Raft log", e);
        }
    }

    /** Evicts an applied entry from the cache. */
    void onApplied(long index) {
        unappliedEntries.remove(index);
    }

    SnapshotDraft draft(long index) throws IOException {
        return log.draft(index);
    }

    /** Replaces entries with a local snapshot, unless a newer snapshot exists. */
    void compact(SnapshotDraft draft, RaftConfiguration configuration) throws IOException {
        long previousSnapshotIndex = log.snapshotIndex();
        try {
            log.adopt(draft);
        } finally {
            // The snapshot may be in place even if creating the next segment failed.
            if (log.snapshotIndex() > previousSnapshotIndex) {
                snapshotConfiguration = configuration;
            }
        }
    }

    /** Appends a chunk of the leader's snapshot. The first chunk starts a new snapshot. */
    void appendChunk(RaftMessage.InstallSnapshot chunk) throws IOException {
        if (chunk.offset() == 0) {
            discardIncoming();
            SnapshotDraft draft = log.draft(chunk.index(), chunk.indexTerm());
            incoming = new IncomingSnapshot(draft, chunk.indexTerm(), draft.open());
        }
        if (incoming == null) {
            throw new IOException("the snapshot's earlier chunks were discarded");
        }
        incoming.content().write(chunk.data());
    }

    /** Deletes a partially received snapshot, to free disk space for the log. */
    void discardIncoming() {
        if (incoming == null) {
            return;
        }
        try (OutputStream open = incoming.content()) {
            incoming.draft().discard();
        } catch (IOException e) {
            LOG.debug("Cannot discard a partial snapshot", e);
        }
        incoming = null;
    }

    /** Completes and returns the snapshot after its last chunk. */
    RaftSnapshot finishIncoming() throws IOException {
        incoming.content().close();
        incoming.draft().complete();
        return snapshot(incoming.draft().index(), incoming.term(), log.read(incoming.draft()));
    }

    /** Replaces the whole log with the received snapshot. */
    void install(RaftConfiguration configuration) throws IOException {
        log.reset(incoming.draft());
        incoming = null;
        unappliedEntries.clear();
        snapshotConfiguration = configuration;
    }

    /**
     * Returns whether the log is encrypted with an outdated key. Also returns true if the log cannot be read, so that
     * the resulting snapshot attempt reports the error.
     */
    boolean hasOutdatedKey() {
        try {
            return log.hasOutdatedKey();
        } catch (IOException e) {
            return true;
        }
    }

    long bytes() {
        return log.bytes();
    }
}
