package org.skep.raft.core;

/**
 * A snapshot of the state machine, which replaces all entries up to its index.
 *
 * @param index the index of the last included entry
 * @param term the term of that entry
 * @param size the content's size in bytes
 */
public record RaftSnapshot(long index, long term, long size, Content content) {

    /** Reads the content in chunks, because it may not fit in memory. */
    @FunctionalInterface
    public interface Content {
        byte[] read(long offset, int length);
    }
}
