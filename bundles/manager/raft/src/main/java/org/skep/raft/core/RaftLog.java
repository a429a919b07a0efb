package org.skep.raft.core;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The Raft log: the entries on disk, followed by the entries not yet written.
 *
 * <p>A configuration takes effect as soon as the configuration's entry is appended, committed or not, and is reverted
 * if the entry is truncated. This rule guarantees that any two quorums overlap.
 */
final class RaftLog {

    private final RaftStorage disk;
    private final List<RaftEntry> unwritten = new ArrayList<>();
    /** The index of the first unwritten entry. Entries on disk from this index on will be replaced. */
    private long firstUnwritten;

    private NavigableMap<Long, RaftConfiguration> configurations;

    RaftLog(RaftStorage disk) {
        this.disk = disk;
        reload();
    }

    /** Discards unwritten entries and reloads the log from disk. */
    void reload() {
        unwritten.clear();
        firstUnwritten = disk.lastIndex() + 1;
        configurations = new TreeMap<>(disk.configurations());
    }

    /** Called after a snapshot has replaced entries on disk. Unwritten entries are kept. */
    void onCompacted() {
        long index = disk.snapshotIndex();
        RaftConfiguration current = configuration(index);
        configurations.headMap(index, true).clear();
        configurations.put(index, current);
    }

    long snapshotIndex() {
        return disk.snapshotIndex();
    }

    RaftSnapshot snapshot() {
        return disk.snapshot();
    }

    long lastIndex() {
        return lastWritten() + unwritten.size();
    }

    /** Returns the index of the last entry on disk. */
    long lastWritten() {
        return firstUnwritten - 1;
    }

    boolean isWritten() {
        return unwritten.isEmpty() && disk.lastIndex() == lastWritten();
    }

    long term(long index) {
        if (index == 0) {
            return 0;
        }
        return index < firstUnwritten ? disk.term(index) : unwritten(index).term();
    }

    private RaftEntry unwritten(long index) {
        return unwritten.get((int) (index - firstUnwritten));
    }

    /** Returns entries from this index on, within the limits, but at least one if any exists. */
    List<RaftEntry> entries(long from, ReplicationLimits limits) {
        List<RaftEntry> entries = new ArrayList<>();
        long bytes = 0;
        for (long index = from;
                index <= lastIndex() && entries.size() < limits.maxEntries() && bytes < limits.maxBytes();
                index++) {
            RaftEntry entry = index < firstUnwritten ? disk.get(index) : unwritten(index);
            entries.add(entry);
            bytes += entry.size();
        }
        return entries;
    }

    void append(RaftEntry entry) {
        unwritten.add(entry);
        if (entry instanceof RaftEntry.ConfigurationChange change) {
            configurations.put(lastIndex(), change.configuration());
        }
    }

    /** Drops the entry at this index and all later entries. */
    void truncate(long from) {
        if (from < firstUnwritten) {
            unwritten.clear();
            firstUnwritten = from;
        } else {
            unwritten.subList((int) (from - firstUnwritten), unwritten.size()).clear();
        }
        configurations.tailMap(from, true).clear();
    }

    Optional<Ready.Write> pendingWrite() {
        return isWritten() ? Optional.empty() : Optional.of(new Ready.Write(firstUnwritten, List.copyOf(unwritten)));
    }

    /** Called after a write attempt. Returns whether all entries were written. */
    boolean onWritten() {
        boolean complete = disk.lastIndex() == lastIndex()
                && (unwritten.isEmpty()
                        || disk.term(firstUnwritten) == unwritten.get(0).term());
        if (complete) {
            firstUnwritten = lastIndex() + 1;
            unwritten.clear();
        } else {
            reload();
        }
        return complete;
    }

    RaftConfiguration configuration() {
        return configurations.lastEntry().getValue();
    }

    /** Returns the index of the current configuration's entry. */
    long configurationIndex() {
        return configurations.lastKey();
    }

    /** Returns the configuration in effect at this index. */
    RaftConfiguration configuration(long index) {
        return configurations.floorEntry(index).getValue();
    }

    /**
     * Returns the index of the current generation's first entry, or 0 if the log has no earlier generation. Entries
     * before that index describe the membership before force-new-cluster.
     */
    long generationStart() {
        String current = configuration().generation();
        long firstIndex = 0;
        for (Map.Entry<Long, RaftConfiguration> entry :
                configurations.descendingMap().entrySet()) {
            if (!entry.getValue().generation().equals(current)) {
                return entry.getValue().equals(RaftConfiguration.NONE) ? 0 : firstIndex;
            }
            firstIndex = entry.getKey();
        }
        return 0;
    }
}
