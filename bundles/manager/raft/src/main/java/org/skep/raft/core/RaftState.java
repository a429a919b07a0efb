package org.skep.raft.core;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The Raft state that the roles share: term, vote, log, leader, commit index, reachable peers and outgoing messages.
 */
final class RaftState {

    private final String self;
    private final RaftLog log;
    private long now;
    private Map<String, PeerLiveness> reachablePeers = Map.of();
    private Vote vote;
    /** Null if there is no known leader. */
    private String leader;

    private long commit;

    /** Whether the log holds all entries that this manager has acknowledged. */
    private boolean logComplete;

    /** The furthest position that this manager's disk is known to have reached. */
    private RaftLogPosition highWaterMark;

    private List<Ready.Envelope> messages = new ArrayList<>();
    private List<String> logMessages = new ArrayList<>();

    /** @param applied index of the last entry known to be committed */
    RaftState(String self, RaftStorage disk, long applied) {
        this.self = self;
        log = new RaftLog(disk);
        vote = disk.vote();
        logComplete = disk.isComplete();
        commit = Math.max(applied, disk.snapshotIndex());
        highWaterMark = position().max(disk.highWaterMark());
    }

    String self() {
        return self;
    }

    RaftLog log() {
        return log;
    }

    RaftConfiguration configuration() {
        return log.configuration();
    }

    boolean isVoter() {
        return configuration().isVoter(self);
    }

    /**
     * Returns whether this manager may start an election. A removed voter may start elections until the removal is
     * committed, because that voter may be the only manager with all entries.
     */
    boolean mayCampaign() {
        long changeIndex = log.configurationIndex();
        boolean voter = isVoter()
                || changeIndex > commit && log.configuration(changeIndex - 1).isVoter(self);
        return voter && mayVote();
    }

    // Time and peers

    void update(long newNow, Map<String, PeerLiveness> newPeers) {
        now = newNow;
        reachablePeers = newPeers;
        // Keep the maximum, because the position legitimately moves backwards when a leader truncates this log.
        highWaterMark = highWaterMark.max(position());
        reachablePeers.forEach((peerId, liveness) -> checkForRollback(peerId, liveness.rememberedPosition()));
    }

    /** Marks the log incomplete if a peer has seen a later position than this manager's disk ever reached. */
    private void checkForRollback(String peerId, RaftLogPosition remembered) {
        if (!highWaterMark.isBehind(remembered)) {
            return;
        }
        highWaterMark = highWaterMark.max(remembered);
        if (logComplete) {
            logComplete = false;
            logMessage("This manager's disk was restored to an earlier state: it is at " + position() + ", but manager "
                    + peerId + " has seen " + remembered + "; it cannot vote until it has caught up with the log");
        }
        // Adopt the remembered term, so that a leader from an older term cannot count this manager as a follower.
        observeTerm(remembered.term());
    }

    RaftLogPosition position() {
        return new RaftLogPosition(term(), log.term(log.lastWritten()), log.lastWritten());
    }

    RaftLogPosition highWaterMark() {
        return highWaterMark;
    }

    /** Returns monotonic time in milliseconds. */
    long now() {
        return now;
    }

    /** Returns the reachable peers by node ID. */
    Map<String, PeerLiveness> reachablePeers() {
        return reachablePeers;
    }

    /** Returns whether a quorum of these voters is reachable, counting this manager. */
    boolean hasQuorum(RaftConfiguration configuration) {
        Set<String> reached = new HashSet<>(reachablePeers.keySet());
        reached.add(self);
        return configuration.isMajority(reached);
    }

    void send(String to, RaftMessage message) {
        messages.add(new Ready.Envelope(to, message));
    }

    void sendToVoters(RaftMessage message) {
        for (String voter : configuration().voters()) {
            if (reachablePeers.containsKey(voter)) {
                send(voter, message);
            }
        }
    }

    void logMessage(String line) {
        logMessages.add(line);
    }

    List<Ready.Envelope> takeMessages() {
        List<Ready.Envelope> taken = messages;
        messages = new ArrayList<>();
        return taken;
    }

    List<String> takeLogMessages() {
        List<String> taken = logMessages;
        logMessages = new ArrayList<>();
        return taken;
    }

    // Terms and votes

    long term() {
        return vote.term();
    }

    Vote vote() {
        return vote;
    }

    /** Moves to the given term if it is newer, which clears the leader. */
    void observeTerm(long term) {
        if (term > term()) {
            enterTerm(term, "");
        }
    }

    /** Enters a newer term and votes in it, so that both take a single disk write. */
    void enterTerm(long term, String candidate) {
        if (isLeader()) {
            logMessage("Stepping down as leader: another manager started an election in term " + term);
        }
        vote = new Vote(term, candidate);
        leader = null;
    }

    /** Votes in the current term. */
    void voteFor(String candidate) {
        vote = new Vote(term(), candidate);
    }

    /**
     * Returns whether this manager may vote. A manager that has lost acknowledged entries must not vote, because the
     * vote could elect a leader that lacks those entries too. The same applies to a new manager, whose empty log cannot
     * be distinguished from a lost log.
     */
    boolean mayVote() {
        return logComplete && !configuration().equals(RaftConfiguration.NONE);
    }

    boolean isLogComplete() {
        return logComplete;
    }

    void markLogComplete() {
        logComplete = true;
    }

    // The leader

    Optional<String> leader() {
        return Optional.ofNullable(leader);
    }

    boolean isLeader() {
        return self.equals(leader);
    }

    void becomeLeader() {
        leader = self;
    }

    /** Records that this term no longer has a known leader. */
    void clearLeader() {
        leader = null;
    }

    /** Accepts the sender as the leader, if its claim is valid. */
    void follow(String newLeader, long term) {
        // Ignore stale terms and a second leader in the same term. A second leader is possible because a manager
        // without a configuration may receive messages from another cluster's leader.
        if (term < term() || term == term() && leader != null) {
            return;
        }
        // Record the leader as this term's vote, so that this manager cannot vote for another candidate in the same
        // term after the leader is cleared.
        if (term > term()) {
            enterTerm(term, newLeader);
        } else if (vote.candidate().isEmpty()) {
            voteFor(newLeader);
        }
        leader = newLeader;
        logMessage("Manager " + newLeader + " is the leader in term " + term);
    }

    /** Returns whether the sender is the leader of the current term. Its messages from earlier terms may be stale. */
    boolean isFollowing(String peerId, long term) {
        return term == term() && peerId.equals(leader);
    }

    // Commit index

    long commit() {
        return commit;
    }

    void commit(long index) {
        commit = Math.max(commit, index);
    }
}
