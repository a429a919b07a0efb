package org.skep.raft.core;

/** An entry of the Raft log. */
public sealed interface RaftEntry {

    long term();

    /** Returns the size of the state machine command in bytes. */
    int size();

    /**
     * A command for the state machine.
     *
     * @param data empty for a no-op entry, such as the first entry of a term
     */
    record Command(long term, byte[] data) implements RaftEntry {
        @Override
        public int size() {
            return data.length;
        }
    }

    /** A membership change. */
    record ConfigurationChange(long term, RaftConfiguration configuration) implements RaftEntry {
        @Override
        public int size() {
            return 0;
        }
    }
}
