package org.skep.raft.core;

import java.util.List;

/** A Raft message between managers. */
public sealed interface RaftMessage {

    /** The sender's term, unless documented otherwise. */
    long term();

    /**
     * Asks whether the receiver would grant a vote. Sent before each election, so that a healthy leader is not
     * disrupted and terms do not grow needlessly.
     *
     * @param term the term that the sender would campaign in
     */
    record PreVote(long term, long lastIndex, long lastTerm) implements RaftMessage {}

    /** @param requestTerm the term of the request */
    record PreVoteResponse(long term, long requestTerm, boolean granted) implements RaftMessage {}

    /**
     * Requests a vote.
     *
     * @param transfer whether the leader is transferring leadership; voters then grant the vote even though the leader
     *     is healthy
     */
    record RequestVote(long term, long lastIndex, long lastTerm, boolean transfer) implements RaftMessage {}

    /** @param requestTerm the term of the request */
    record RequestVoteResponse(long term, long requestTerm, boolean granted) implements RaftMessage {}

    /**
     * Replicates log entries. Without entries, it probes the follower's log or announces the commit index.
     *
     * @param previousIndex the index of the entry before the first of these entries
     * @param commit the leader's commit index
     */
    record AppendEntries(long term, long previousIndex, long previousTerm, List<RaftEntry> entries, long commit)
            implements RaftMessage {}

    /**
     * Reports what a follower has on disk.
     *
     * @param index on success, the log matches up to this index; otherwise the index from which the leader should retry
     * @param commit the follower's commit index
     */
    record AppendEntriesResponse(long term, boolean success, long index, long commit) implements RaftMessage {}

    /**
     * One chunk of a snapshot. The follower requests each further chunk.
     *
     * @param index the index of the snapshot's last entry
     * @param offset the chunk's offset in the snapshot
     * @param done whether this is the last chunk
     */
    record InstallSnapshot(long term, long index, long indexTerm, long offset, byte[] data, boolean done)
            implements RaftMessage {}

    /**
     * @param offset the offset of the next chunk to send
     * @param done whether the follower needs no more chunks
     */
    record InstallSnapshotResponse(long term, long index, long indexTerm, long offset, boolean done)
            implements RaftMessage {}

    /** Transfers leadership: the receiver should start an election immediately. */
    record TimeoutNow(long term) implements RaftMessage {}

    /** Asks a follower to confirm the sender's leadership. A quorum must confirm before a read is served. */
    record ReadIndex(long term, long sequence) implements RaftMessage {}

    record ReadIndexResponse(long term, long sequence, boolean follows) implements RaftMessage {}

    /** Sent periodically, independent of disk writes. */
    record Heartbeat(long term, boolean isLeader) implements RaftMessage {}
}
