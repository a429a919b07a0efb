package org.skep.raft.core;

import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;

/**
 * The Raft state machine of one manager. The caller first passes in the time and the reachable peers ({@link #update}),
 * then messages and proposals, and then carries out {@link #ready} until it is empty. Not thread-safe.
 */
public final class Raft {

    /**
     * How long a leader without a reachable quorum waits before it steps down, because peers on loaded hosts may pause
     * briefly. The leader cannot commit entries in the meantime.
     */
    private static final long QUORUM_LOSS_GRACE_MILLIS = 1_000;

    private static final long NO_OP_RETRY_MILLIS = 500;

    /** The result of a membership change request. */
    public enum ChangeResult {
        /** The change was appended. Repeating the request returns {@link #DONE} once it is committed. */
        BEGUN,
        DONE,
        /** Another change is in progress, or the leader has not committed an entry in its term yet. */
        LATER,
        /** The new voter is unreachable or has not caught up. */
        NOT_CAUGHT_UP,
        /** The remaining reachable voters would not form a quorum. */
        QUORUM_WOULD_BE_LOST,
        NO_LEADER
    }

    private final RaftState state;
    private final Election election;
    private final RaftFollower follower;
    private final Replication replication;
    private final ReadIndexTracker reads;
    /** When this leader lost contact with a quorum; null while it has one. */
    private Long quorumLostAt;

    private long lastNoOpAt;
    private boolean transferRequested;
    /** The values that {@link #ready} last reported. */
    private Vote vote;

    private long commit;
    private long confirmedRead;
    private boolean logComplete;

    /** @param applied the index of the last entry applied to the state machine */
    public Raft(String self, RaftStorage disk, long applied, ReplicationLimits limits, RandomGenerator random) {
        state = new RaftState(self, disk, applied);
        election = new Election(state, random);
        follower = new RaftFollower(state);
        replication = new Replication(state, limits);
        reads = new ReadIndexTracker(state);
        vote = state.vote();
        commit = applied;
        logComplete = state.isLogComplete();
    }

    // Inputs

    /**
     * Sets the time and the reachable peers for the calls that follow.
     *
     * @param now monotonic time in milliseconds
     */
    public void update(long now, Map<String, PeerLiveness> reachablePeers) {
        state.update(now, reachablePeers);
        // A leader steps down when a peer reports that the leader's disk was restored to an earlier state.
        if (state.isLeader() && !state.isLogComplete()) {
            stepDown();
        } else if (state.isLeader()) {
            replication.reconcile();
        }
    }

    /** Advances the timers. Call it often, or rarely while {@link #isIdle}. */
    public void tick() {
        if (state.isLeader()) {
            checkQuorum();
        }
        if (election.tick()) {
            becomeLeader();
        }
        if (state.isLeader()) {
            if (state.log().lastIndex() < replication.firstIndexOfTerm()
                    && state.now() - lastNoOpAt >= NO_OP_RETRY_MILLIS) {
                appendNoOp();
            }
            replication.advance(/* tick= */ true);
        }
    }

    public void receive(String from, RaftMessage message) {
        switch (message) {
            case RaftMessage.AppendEntries entries -> follower.onAppendEntries(from, entries);
            case RaftMessage.InstallSnapshot chunk -> follower.onInstallSnapshot(from, chunk);
            case RaftMessage.ReadIndex request -> follower.onReadIndex(from, request);
            case RaftMessage.Heartbeat heartbeat -> follower.onHeartbeat(from, heartbeat);
            case RaftMessage.PreVote request -> election.onRequest(from, request);
            case RaftMessage.RequestVote request -> election.onRequest(from, request);
            case RaftMessage.PreVoteResponse response -> becomeLeaderIf(election.onResponse(from, response));
            case RaftMessage.RequestVoteResponse response -> becomeLeaderIf(election.onResponse(from, response));
            case RaftMessage.TimeoutNow timeoutNow -> becomeLeaderIf(election.onTimeoutNow(timeoutNow));
            default -> onResponse(from, message);
        }
    }

    /** Handles a response to the leader of the current term. */
    private void onResponse(String from, RaftMessage response) {
        state.observeTerm(response.term());
        if (!state.isLeader() || response.term() != state.term()) {
            return;
        }
        if (response instanceof RaftMessage.AppendEntriesResponse appended) {
            replication.onResponse(from, appended);
        } else if (response instanceof RaftMessage.InstallSnapshotResponse installed) {
            replication.onResponse(from, installed);
        } else if (response instanceof RaftMessage.ReadIndexResponse confirmed) {
            reads.onResponse(from, confirmed);
        }
    }

    /** Appends a command. Returns its index, or empty if this manager is not the leader. */
    public OptionalLong propose(byte[] data) {
        if (!state.isLeader()) {
            return OptionalLong.empty();
        }
        state.log().append(new RaftEntry.Command(state.term(), data));
        return OptionalLong.of(state.log().lastIndex());
    }

    /**
     * Requests a linearizable read. Returns the read's sequence number (see {@link Ready#confirmedRead}), or empty if
     * this manager is not the leader or has not committed an entry in the current term yet.
     */
    public OptionalLong read() {
        return hasCommittedInTerm() ? OptionalLong.of(reads.request()) : OptionalLong.empty();
    }

    /** Makes a manager a voter or a learner, if that is safe now. */
    public ChangeResult changeMembership(String nodeId, boolean voter) {
        if (!state.isLeader()) {
            return ChangeResult.NO_LEADER;
        }
        if (!hasCommittedInTerm() || state.log().configurationIndex() > state.commit()) {
            return ChangeResult.LATER;
        }
        RaftConfiguration current = state.configuration();
        if (current.isVoter(nodeId) == voter) {
            return ChangeResult.DONE;
        }
        if (voter && !replication.hasCaughtUp(nodeId)) {
            return ChangeResult.NOT_CAUGHT_UP;
        }
        RaftConfiguration next = voter ? current.with(nodeId) : current.without(nodeId);
        if (!voter && !state.hasQuorum(next)) {
            return ChangeResult.QUORUM_WOULD_BE_LOST;
        }
        state.log().append(new RaftEntry.ConfigurationChange(state.term(), next));
        return ChangeResult.BEGUN;
    }

    /** Transfers leadership as soon as another voter has all entries. */
    public void transferLeadership() {
        transferRequested = true;
    }

    /** Steps down and delays this manager's next election, because its state may be unreliable. */
    public void stepDown() {
        if (state.isLeader()) {
            state.clearLeader();
            election.pause();
        }
    }

    // Outputs

    /** Returns the pending work, or empty if there is none. */
    public Optional<Ready> ready() {
        follower.acknowledge();
        if (state.isLeader()) {
            handOverIfNeeded();
        }
        if (state.isLeader()) {
            replication.advance(/* tick= */ false);
            reads.advance();
        }
        Optional<RaftMessage.InstallSnapshot> chunk = follower.pendingChunk();
        Ready ready = new Ready(
                state.vote().equals(vote) ? Optional.empty() : Optional.of(state.vote()),
                state.takeMessages(),
                chunk,
                chunk.isPresent() ? Optional.empty() : state.log().pendingWrite(),
                state.commit(),
                reads.confirmedSequence(),
                state.isLogComplete() == logComplete ? Optional.empty() : Optional.of(state.isLogComplete()),
                state.highWaterMark(),
                replication.takeSnapshotRequest(),
                state.takeLogMessages());
        boolean hasWork = ready.vote().isPresent()
                || !ready.messages().isEmpty()
                || chunk.isPresent()
                || ready.write().isPresent()
                || ready.commit() > commit
                || ready.confirmedRead() > confirmedRead
                || ready.complete().isPresent()
                || ready.compact()
                || !ready.logMessages().isEmpty();
        vote = state.vote();
        commit = ready.commit();
        confirmedRead = ready.confirmedRead();
        logComplete = state.isLogComplete();
        return hasWork ? Optional.of(ready) : Optional.empty();
    }

    /**
     * Called after an attempt to write {@link Ready#write}, whether or not it succeeded.
     *
     * @param inDoubt whether entries that failed to be written may still appear in the log after a crash
     */
    public void onWritten(boolean inDoubt) {
        if (state.log().onWritten()) {
            return;
        }
        follower.onWriteFailed();
        election.cancel();
        // Step down if the failed entries may exist on disk or on a peer, because their indexes then cannot be reused
        // in this term.
        if (state.isLeader() && (inDoubt || !state.reachablePeers().isEmpty())) {
            state.logMessage("Stepping down as leader: cannot write the Raft log");
            stepDown();
        }
    }

    /**
     * Called after an attempt to store {@link Ready#snapshotChunk}.
     *
     * @param succeeded whether the chunk was stored
     */
    public void onChunkStored(boolean succeeded) {
        follower.onChunkStored(succeeded);
    }

    /**
     * Called after an attempt to compact the log.
     *
     * @param succeeded whether a new snapshot was written and the log compacted
     */
    public void onCompacted(boolean succeeded) {
        if (succeeded) {
            state.log().onCompacted();
        }
        replication.onCompacted();
    }

    // Leadership

    private void becomeLeaderIf(boolean elected) {
        if (elected) {
            becomeLeader();
        }
    }

    private void becomeLeader() {
        state.becomeLeader();
        state.logMessage("Elected leader in term " + state.term());
        quorumLostAt = null;
        transferRequested = false;
        replication.reset();
        reads.reset();
        appendNoOp();
    }

    /** Appends an empty entry. Committing an entry of the current term also commits all earlier entries. */
    private void appendNoOp() {
        lastNoOpAt = state.now();
        state.log().append(new RaftEntry.Command(state.term(), new byte[0]));
    }

    private void checkQuorum() {
        if (state.hasQuorum(state.configuration())) {
            quorumLostAt = null;
        } else if (quorumLostAt == null) {
            quorumLostAt = state.now();
        } else if (state.now() - quorumLostAt > QUORUM_LOSS_GRACE_MILLIS) {
            state.logMessage("Stepping down as leader: a quorum of managers is unreachable");
            state.clearLeader();
        }
    }

    /** Transfers leadership to an up-to-date voter if a transfer was requested or this manager was removed. */
    private void handOverIfNeeded() {
        // A removed leader waits until {@link #ready} has reported the removal as committed. Otherwise the caller of
        // the removal would never receive the result.
        boolean removed = !state.isVoter() && state.log().configurationIndex() <= commit;
        if (!removed && !transferRequested) {
            return;
        }
        Optional<String> successor = replication.findUpToDateVoter();
        if (removed || successor.isPresent()) {
            successor.ifPresent(other -> state.send(other, new RaftMessage.TimeoutNow(state.term())));
            state.logMessage("Transferring leadership to another manager");
            stepDown();
        }
    }

    // Queries

    /** Returns whether this manager considers itself the leader. */
    public boolean isLeader() {
        return state.isLeader();
    }

    private boolean hasCommittedInTerm() {
        return state.isLeader() && state.commit() >= replication.firstIndexOfTerm();
    }

    /** Returns whether there is no work until a message arrives or a peer's reachability changes. */
    public boolean isIdle() {
        return state.leader().isPresent()
                && (!state.isLeader()
                        || quorumLostAt == null && replication.isIdle() && reads.isIdle() && !transferRequested);
    }

    /** Returns the configuration in effect at this index. */
    public RaftConfiguration configuration(long index) {
        return state.log().configuration(index);
    }

    public RaftStatus status() {
        return new RaftStatus(
                state.term(),
                state.leader(),
                state.isLeader(),
                hasCommittedInTerm(),
                state.commit(),
                state.configuration(),
                state.isLeader() ? replication.matchIndexes() : Map.of(),
                state.position());
    }
}
