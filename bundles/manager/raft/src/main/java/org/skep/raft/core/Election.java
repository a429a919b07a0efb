package org.skep.raft.core;

import java.util.HashSet;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Raft leader election with a pre-vote phase. The methods that handle events return whether this manager has won the
 * election.
 */
final class Election {

    /** How long a round waits for responses. */
    private static final long ROUND_TIMEOUT_MILLIS = 500;
    /**
     * The maximum delay between rounds. A manager that grants a vote also waits this long before starting its own
     * election.
     */
    private static final long MAX_BACKOFF_MILLIS = 400;
    /** The delay between the election starts of consecutive voters, in node ID order. Staggering avoids split votes. */
    private static final long STAGGER_MILLIS = 60;

    private static final long STEP_DOWN_PAUSE_MILLIS = 2_000;

    private final RaftState state;
    private final RandomGenerator random;
    /** The latest pre-vote or vote round. */
    private Round round;
    /**
     * The vote round of the current term. Its votes count even after the round has timed out, because a slow disk can
     * delay a vote.
     */
    private Round candidacy;
    /** The earliest time for the next round; null if not scheduled. */
    private Long nextRoundAt;

    /** A pre-vote round, or a real vote round in a new term. {@code granted} holds the managers that granted it. */
    private record Round(long term, boolean isRealVote, long deadline, Set<String> granted) {}

    Election(RaftState state, RandomGenerator random) {
        this.state = state;
        this.random = random;
    }

    boolean tick() {
        String leader = state.leader().orElse(null);
        if (leader != null && (state.isLeader() || state.reachablePeers().containsKey(leader))) {
            round = null;
            candidacy = null;
            nextRoundAt = null;
            return false;
        }
        if (leader != null) {
            state.logMessage("Leader " + leader + " is unreachable");
            state.clearLeader();
        }
        if (!state.mayCampaign() || !state.hasQuorum(state.configuration())) {
            round = null;
            nextRoundAt = null;
            return false;
        }
        long now = state.now();
        if (round != null) {
            if (now < round.deadline()) {
                return false;
            }
            round = null;
            nextRoundAt = now + random.nextLong(MAX_BACKOFF_MILLIS / 4, MAX_BACKOFF_MILLIS);
        }
        if (nextRoundAt == null) {
            nextRoundAt = now + staggerPosition() * STAGGER_MILLIS;
        }
        return now >= nextRoundAt && startPreVote();
    }

    /** Returns the number of reachable voters that start their elections before this manager. */
    private long staggerPosition() {
        return state.configuration().voters().stream()
                .filter(voter -> voter.compareTo(state.self()) < 0
                        && state.reachablePeers().containsKey(voter))
                .count();
    }

    /** Delays this manager's next election, so that another manager can win. */
    void pause() {
        round = null;
        candidacy = null;
        nextRoundAt = state.now() + STEP_DOWN_PAUSE_MILLIS;
    }

    /** Abandons the election, because the log is now shorter than the vote requests claimed. */
    void cancel() {
        round = null;
        candidacy = null;
    }

    /** Starts an election immediately, because the leader is transferring leadership to this manager. */
    boolean onTimeoutNow(RaftMessage.TimeoutNow request) {
        if (request.term() != state.term() || !state.mayCampaign()) {
            return false;
        }
        state.clearLeader();
        return campaign(/* transfer= */ true);
    }

    private boolean startPreVote() {
        round = newRound(state.term() + 1, false);
        RaftLog log = state.log();
        state.sendToVoters(new RaftMessage.PreVote(round.term(), log.lastIndex(), log.term(log.lastIndex())));
        return tallyVotes();
    }

    private boolean campaign(boolean transfer) {
        state.enterTerm(state.term() + 1, state.self());
        round = newRound(state.term(), true);
        candidacy = round;
        RaftLog log = state.log();
        state.sendToVoters(
                new RaftMessage.RequestVote(round.term(), log.lastIndex(), log.term(log.lastIndex()), transfer));
        return tallyVotes();
    }

    private Round newRound(long term, boolean isRealVote) {
        return new Round(term, isRealVote, state.now() + ROUND_TIMEOUT_MILLIS, new HashSet<>(Set.of(state.self())));
    }

    /** Returns whether the election is won. Starts the real vote once a quorum has granted the pre-vote. */
    private boolean tallyVotes() {
        if (!state.mayVote()) {
            return false;
        }
        if (candidacy != null
                && candidacy.term() == state.term()
                && state.leader().isEmpty()
                && state.configuration().isMajority(candidacy.granted())) {
            round = null;
            candidacy = null;
            return true;
        }
        return round != null
                && !round.isRealVote()
                && round.term() == state.term() + 1
                && state.configuration().isMajority(round.granted())
                && campaign(/* transfer= */ false);
    }

    boolean onResponse(String from, RaftMessage.PreVoteResponse response) {
        Round pendingRound = round == null || round.isRealVote() ? null : round;
        return onResponse(from, response.term(), pendingRound, response.requestTerm(), response.granted());
    }

    boolean onResponse(String from, RaftMessage.RequestVoteResponse response) {
        return onResponse(from, response.term(), candidacy, response.requestTerm(), response.granted());
    }

    private boolean onResponse(String from, long term, Round pendingRound, long requestTerm, boolean granted) {
        if (!granted) {
            state.observeTerm(term);
            return false;
        }
        return pendingRound != null
                && pendingRound.term() == requestTerm
                && pendingRound.granted().add(from)
                && tallyVotes();
    }

    // Requests from other candidates

    void onRequest(String from, RaftMessage.PreVote request) {
        boolean granted = request.term() > state.term()
                && !hasHealthyLeader(from)
                && mayVoteForLog(request.lastIndex(), request.lastTerm());
        state.send(from, new RaftMessage.PreVoteResponse(state.term(), request.term(), granted));
    }

    void onRequest(String from, RaftMessage.RequestVote request) {
        boolean granted = tryGrantVote(from, request);
        if (granted) {
            round = null;
            nextRoundAt = state.now() + MAX_BACKOFF_MILLIS;
        }
        state.send(from, new RaftMessage.RequestVoteResponse(state.term(), request.term(), granted));
    }

    private boolean tryGrantVote(String from, RaftMessage.RequestVote request) {
        if (request.term() < state.term() || !request.transfer() && hasHealthyLeader(from)) {
            return false;
        }
        state.observeTerm(request.term());
        boolean canVoteFor = state.vote().candidate().isEmpty()
                ? state.leader().isEmpty()
                : state.vote().candidate().equals(from);
        if (!canVoteFor || !mayVoteForLog(request.lastIndex(), request.lastTerm())) {
            return false;
        }
        state.voteFor(from);
        return true;
    }

    /** Returns whether there is a responsive leader other than the candidate. */
    private boolean hasHealthyLeader(String candidate) {
        if (state.isLeader()) {
            return true;
        }
        String leader = state.leader().orElse(candidate);
        PeerLiveness leaderLiveness = state.reachablePeers().get(leader);
        return !leader.equals(candidate) && leaderLiveness != null && !leaderLiveness.suspected();
    }

    /** Returns whether this manager may vote, and the candidate's log is at least as up to date as the local log. */
    private boolean mayVoteForLog(long lastIndex, long lastTerm) {
        RaftLog log = state.log();
        long ownLastTerm = log.term(log.lastIndex());
        return state.mayVote() && (lastTerm > ownLastTerm || lastTerm == ownLastTerm && lastIndex >= log.lastIndex());
    }
}
