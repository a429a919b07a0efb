package org.skep.raft.core;

import java.util.Optional;

/** The follower's side of Raft: handles entries, snapshots, read requests and heartbeats from the leader. */
final class RaftFollower {

    private final RaftState state;
    /** The acknowledgement to send once the entries are on disk. */
    private PendingAck pendingAck;
    /** The snapshot that is being received. */
    private PartialSnapshot partialSnapshot;
    /** The next snapshot chunk to write. */
    private RaftMessage.InstallSnapshot chunk;

    /** The log matches the leader's log up to {@code index}. */
    private record PendingAck(String leader, long term, long index, long commit) {

        /** Merges an earlier acknowledgement for the same leader and term, which is still valid. */
        PendingAck merge(PendingAck earlier) {
            return earlier == null || earlier.term != term || !earlier.leader.equals(leader)
                    ? this
                    : new PendingAck(leader, term, Math.max(index, earlier.index), Math.max(commit, earlier.commit));
        }
    }

    /** @param size the number of bytes received so far */
    private record PartialSnapshot(String leader, long term, long index, long size) {

        boolean accepts(String from, RaftMessage.InstallSnapshot chunk) {
            return leader.equals(from) && term == chunk.term() && index == chunk.index();
        }
    }

    RaftFollower(RaftState state) {
        this.state = state;
    }

    void onAppendEntries(String from, RaftMessage.AppendEntries request) {
        state.follow(from, request.term());
        RaftLog log = state.log();
        long previousIndex = request.previousIndex();
        if (!state.isFollowing(from, request.term()) || previousIndex > log.lastIndex()) {
            reject(from, log.lastIndex());
        } else if (previousIndex > state.commit() && log.term(previousIndex) != request.previousTerm()) {
            // The entry conflicts with the leader's log. Ask the leader to resume after the commit index, because
            // committed entries always match.
            reject(from, state.commit());
        } else {
            pendingAck =
                    new PendingAck(from, request.term(), appendMissing(request), request.commit()).merge(pendingAck);
        }
    }

    private void reject(String from, long index) {
        state.send(from, new RaftMessage.AppendEntriesResponse(state.term(), false, index, state.commit()));
    }

    /** Truncates conflicting entries and appends the missing ones. Returns the index of the request's last entry. */
    private long appendMissing(RaftMessage.AppendEntries request) {
        RaftLog log = state.log();
        long index = request.previousIndex();
        for (RaftEntry entry : request.entries()) {
            index++;
            if (index <= state.commit() || index <= log.lastIndex() && log.term(index) == entry.term()) {
                continue;
            }
            if (index <= log.lastIndex()) {
                log.truncate(index);
            }
            log.append(entry);
        }
        return index;
    }

    /** Acknowledges the entries once they are on disk. */
    void acknowledge() {
        if (pendingAck == null || !state.log().isWritten()) {
            return;
        }
        PendingAck written = pendingAck;
        pendingAck = null;
        if (written.term() != state.term()) {
            // Drop the acknowledgement. A newer leader may have different entries at these indexes, and would treat the
            // response as an acknowledgement of those entries.
            return;
        }
        state.commit(Math.min(written.commit(), written.index()));
        if (!state.isLogComplete() && hasCaughtUp(written)) {
            state.markLogComplete();
            state.logMessage("This manager has caught up with the Raft log");
        }
        state.send(
                written.leader(),
                new RaftMessage.AppendEntriesResponse(state.term(), true, written.index(), state.commit()));
    }

    /** Drops the acknowledgement after a failed write. The leader will resend the entries. */
    void onWriteFailed() {
        pendingAck = null;
    }

    /**
     * Returns whether this log contains an entry that the leader committed in its own term. Such an entry comes after
     * every committed entry that this manager acknowledged earlier, so the log is complete again.
     */
    private boolean hasCaughtUp(PendingAck written) {
        RaftLog log = state.log();
        long committed = written.commit();
        return committed > 0
                && committed >= log.snapshotIndex()
                && committed <= written.index()
                && log.term(committed) == written.term();
    }

    // Snapshots

    void onInstallSnapshot(String from, RaftMessage.InstallSnapshot request) {
        state.follow(from, request.term());
        if (!state.isFollowing(from, request.term())) {
            return;
        }
        if (containsEntry(request.index(), request.indexTerm())) {
            state.commit(request.index());
            respond(from, request, 0, true);
            return;
        }
        if (partialSnapshot == null || !partialSnapshot.accepts(from, request)) {
            partialSnapshot = new PartialSnapshot(from, request.term(), request.index(), 0);
        }
        if (request.offset() == partialSnapshot.size()) {
            chunk = request;
        } else {
            respond(from, request, partialSnapshot.size(), false);
        }
    }

    /**
     * Returns whether the log already contains a snapshot's last entry. If so, the snapshot must not be installed,
     * because that would discard later entries that this manager may have acknowledged.
     */
    private boolean containsEntry(long index, long term) {
        RaftLog log = state.log();
        return index <= state.commit() || index <= log.lastWritten() && log.term(index) == term;
    }

    private void respond(String to, RaftMessage.InstallSnapshot request, long offset, boolean done) {
        state.send(
                to,
                new RaftMessage.InstallSnapshotResponse(
                        state.term(), request.index(), request.indexTerm(), offset, done));
    }

    Optional<RaftMessage.InstallSnapshot> pendingChunk() {
        return Optional.ofNullable(chunk);
    }

    /**
     * @param succeeded whether the chunk was written and, for the last chunk, the snapshot installed; if not, the transfer
     *     restarts
     */
    void onChunkStored(boolean succeeded) {
        PartialSnapshot received = partialSnapshot;
        RaftMessage.InstallSnapshot stored = chunk;
        chunk = null;
        partialSnapshot = null;
        if (!succeeded) {
            return;
        }
        if (stored.done()) {
            state.log().reload();
            state.commit(stored.index());
            pendingAck = null;
            respond(received.leader(), stored, 0, true);
        } else {
            partialSnapshot = new PartialSnapshot(
                    received.leader(), received.term(), received.index(), received.size() + stored.data().length);
            respond(received.leader(), stored, partialSnapshot.size(), false);
        }
    }

    // Reads

    void onReadIndex(String from, RaftMessage.ReadIndex request) {
        state.follow(from, request.term());
        state.send(
                from,
                new RaftMessage.ReadIndexResponse(
                        state.term(), request.sequence(), state.isFollowing(from, request.term())));
    }

    // Heartbeats

    void onHeartbeat(String from, RaftMessage.Heartbeat heartbeat) {
        if (heartbeat.isLeader()) {
            state.follow(from, heartbeat.term());
        } else if (state.leader().filter(from::equals).isPresent()) {
            // The leader no longer claims leadership. Accept this in any term, because the leader may have restarted
            // with an empty disk.
            state.clearLeader();
        }
    }
}
