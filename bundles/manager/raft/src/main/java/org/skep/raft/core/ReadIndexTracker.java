package org.skep.raft.core;

import java.util.HashSet;
import java.util.Set;

/**
 * Implements Raft's ReadIndex: a read is safe once a quorum has confirmed leadership in a round that started after the
 * read was requested.
 */
final class ReadIndexTracker {

    private static final long RESEND_MILLIS = 100;

    private final RaftState state;
    private final Set<String> confirmingManagers = new HashSet<>();
    /** The sequence number of the latest round. */
    private long sequence;

    private long sentAt;
    private boolean inFlight;
    /** Whether another round is needed. A round cannot confirm reads that were requested after it started. */
    private boolean roundRequested;

    private long confirmedSequence;

    ReadIndexTracker(RaftState state) {
        this.state = state;
    }

    /** Called when this manager becomes the leader. */
    void reset() {
        inFlight = false;
        roundRequested = false;
    }

    /** Returns the sequence number of the round that will confirm a read requested now. */
    long request() {
        roundRequested = true;
        return sequence + 1;
    }

    /** Returns the latest round that a quorum has confirmed. */
    long confirmedSequence() {
        return confirmedSequence;
    }

    boolean isIdle() {
        return !inFlight && !roundRequested;
    }

    void onResponse(String from, RaftMessage.ReadIndexResponse response) {
        if (response.follows() && response.sequence() == sequence) {
            confirmingManagers.add(from);
        }
    }

    void advance() {
        finishIfConfirmed();
        if (!inFlight && roundRequested) {
            roundRequested = false;
            inFlight = true;
            sequence++;
            confirmingManagers.clear();
            confirmingManagers.add(state.self());
            sendRequests();
            finishIfConfirmed();
        } else if (inFlight && state.now() - sentAt >= RESEND_MILLIS) {
            sendRequests();
        }
    }

    private void finishIfConfirmed() {
        if (inFlight && state.configuration().isMajority(confirmingManagers)) {
            confirmedSequence = sequence;
            inFlight = false;
        }
    }

    private void sendRequests() {
        sentAt = state.now();
        for (String voter : state.configuration().voters()) {
            if (!confirmingManagers.contains(voter) && state.reachablePeers().containsKey(voter)) {
                state.send(voter, new RaftMessage.ReadIndex(state.term(), sequence));
            }
        }
    }
}
