package org.skep.raft.core;

import java.util.NavigableMap;

/** Read access to Raft's persistent state. It changes only as {@link Ready} instructs, and through local snapshots. */
public interface RaftStorage {

    Vote vote();

    /** Returns false if this manager may have lost entries that it acknowledged, for example after a log repair. */
    boolean isComplete();

    /**
     * Returns the furthest position that the log had before any truncation. It survives a crash during the truncation.
     */
    RaftLogPosition highWaterMark();

    /** Returns the index of the snapshot's last entry, or 0 without a snapshot. */
    long snapshotIndex();

    RaftSnapshot snapshot();

    /** Returns the index of the last entry. */
    long lastIndex();

    /** Returns the term of an entry at or after the snapshot index. */
    long term(long index);

    /** Returns an entry after the snapshot index. */
    RaftEntry get(long index);

    /**
     * Returns the configurations in the snapshot and the log by index. There is always one at index 0 or the snapshot
     * index.
     */
    NavigableMap<Long, RaftConfiguration> configurations();
}
