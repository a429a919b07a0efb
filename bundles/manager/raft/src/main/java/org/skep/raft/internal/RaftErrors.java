package org.skep.raft.internal;

import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;

/** Creates the errors for failed Raft requests. */
final class RaftErrors {

    private RaftErrors() {}

    /** The request was not appended, and never will be. */
    static SkepException noLeader() {
        return SkepException.state(ErrorCodes.NO_LEADER, "this manager is not the leader", "try again in a moment");
    }

    /** The request may have been committed, or may be committed later. */
    static SkepException outcomeUnknown() {
        return SkepException.state(
                ErrorCodes.OUTCOME_UNKNOWN,
                "leadership was lost before the change was committed; the result is unknown",
                "inspect the object before you retry");
    }

    static SkepException notCaughtUp(String nodeId) {
        return SkepException.state(
                "NOT_CAUGHT_UP",
                "manager " + nodeId + " is unreachable from the leader, or has not caught up with the Raft log",
                "check that it is running and reachable with 'swarm status', then try again");
    }

    static SkepException wouldLoseQuorum(String nodeId) {
        return SkepException.state(
                "QUORUM_WOULD_BE_LOST",
                "removing manager " + nodeId + " would cause a loss of quorum",
                "restart an unreachable manager or remove it first; 'swarm status' lists the managers");
    }
}
