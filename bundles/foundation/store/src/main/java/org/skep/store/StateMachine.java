package org.skep.store;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * The Raft state machine. It is called from one thread and is deterministic: the same entries produce the same state on
 * every manager.
 */
public interface StateMachine {

    /**
     * Returns the index of the last applied entry, or 0 for an empty state. After a restart, the result is the index of
     * the persisted state, where replay starts. The index may be behind the log, but is never ahead of the log.
     */
    long appliedIndex();

    /**
     * Applies a committed entry. An entry at or below {@link #appliedIndex} is ignored.
     *
     * @throws IOException if the state could not be stored; the entry counts as not applied
     */
    void apply(long index, byte[] entry) throws IOException;

    /**
     * Returns a snapshot of the current state. Any thread can write the snapshot to a stream while further entries are
     * applied.
     */
    Snapshot snapshot();

    /** Replaces the whole state, even with an older one. An empty stream is the empty state. */
    void readSnapshot(InputStream in) throws IOException;

    /** An immutable copy of the state. */
    @FunctionalInterface
    interface Snapshot {

        void writeTo(OutputStream out) throws IOException;
    }
}
