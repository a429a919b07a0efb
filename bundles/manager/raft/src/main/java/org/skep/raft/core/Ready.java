package org.skep.raft.core;

import java.util.List;
import java.util.Optional;

/**
 * The work that the caller must carry out, in this order, before passing in further input.
 *
 * @param vote must be on disk before any message is sent
 * @param messages to send; the messages may be lost
 * @param snapshotChunk a chunk of the leader's snapshot to append, starting a new snapshot at offset 0. After the last
 *     chunk, the snapshot replaces the log and the state. Call {@link Raft#onChunkStored} afterwards.
 * @param write a change to the log; call {@link Raft#onWritten} afterwards
 * @param commit entries up to this index are committed and on the local disk, and can be applied
 * @param confirmedRead reads with this or a lower sequence number can be served
 * @param complete whether the log holds all entries that this manager has acknowledged; present only if the value has
 *     changed, and must be stored
 * @param highWaterMark the furthest known position of this log; must be stored before the log is marked complete
 * @param compact whether a follower needs a new snapshot; call {@link Raft#onCompacted} afterwards
 * @param logMessages messages for the daemon's log
 */
public record Ready(
        Optional<Vote> vote,
        List<Envelope> messages,
        Optional<RaftMessage.InstallSnapshot> snapshotChunk,
        Optional<Write> write,
        long commit,
        long confirmedRead,
        Optional<Boolean> complete,
        RaftLogPosition highWaterMark,
        boolean compact,
        List<String> logMessages) {

    public record Envelope(String to, RaftMessage message) {}

    /** Replaces all entries from index {@code from} on. */
    public record Write(long from, List<RaftEntry> entries) {}
}
