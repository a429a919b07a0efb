package org.skep.raft.log;

/**
 * A stored log entry.
 *
 * @param internal whether the entry is internal to Raft, such as a membership change
 */
public record LogRecord(long term, boolean internal, byte[] data) {}
