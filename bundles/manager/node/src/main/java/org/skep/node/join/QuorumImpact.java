package org.skep.node.join;

import java.util.Optional;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.store.Consensus;
import org.skep.store.Quorum;

/** Describes how quorum is affected when a manager leaves. */
final class QuorumImpact {

    private QuorumImpact() {}

    /**
     * Returns the error for a manager that leaves without {@code --force}.
     *
     * @param consensus empty if Raft is not running on this manager
     * @param otherManagers the last known number of other managers
     */
    static SkepException forceRequired(Optional<Consensus.Status> consensus, long otherManagers) {
        if (consensus.isEmpty() && otherManagers > 0) {
            return SkepException.state(
                    ErrorCodes.FORCE_REQUIRED,
                    "this node is a manager of the swarm, and the status of the "
                            + (otherManagers == 1 ? "other manager" : otherManagers + " other managers")
                            + " is unknown",
                    "demote it with \"node demote\" on another manager, or use --force to leave anyway");
        }
        Quorum remaining = consensus
                .map(status -> Quorum.of(status, member -> !member.nodeId().equals(status.self())))
                .orElse(new Quorum(0, 0));
        boolean isLearner = consensus.filter(status -> !status.voter()).isPresent();
        if (remaining.voters() == 0 && !isLearner) {
            return SkepException.state(
                    ErrorCodes.FORCE_REQUIRED,
                    "this node is the last manager: leaving erases all state of the swarm",
                    "use --force to leave anyway");
        }
        boolean losesQuorum = !remaining.holds();
        String impact = losesQuorum
                ? ": only " + remaining.reachable() + " of the " + remaining.voters()
                        + " remaining managers are reachable, so the swarm would lose quorum"
                : ": " + remaining.voters()
                        + (remaining.voters() == 1
                                ? " manager would remain, with no fault tolerance"
                                : " managers would remain, of which " + faultTolerance(remaining.voters())
                                        + " may fail");
        return SkepException.state(
                ErrorCodes.FORCE_REQUIRED,
                "this node is a manager of the swarm" + impact,
                losesQuorum
                        ? "restore the other managers first, or use --force to leave anyway"
                        : "demote it first with \"node demote\", or use --force to leave anyway");
    }

    private static String faultTolerance(int managers) {
        int faultTolerance = new Quorum(managers, managers).mayFail();
        return faultTolerance == 0 ? "none" : Integer.toString(faultTolerance);
    }
}
