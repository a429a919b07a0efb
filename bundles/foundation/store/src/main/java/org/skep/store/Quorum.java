package org.skep.store;

import java.util.List;
import java.util.function.Predicate;

/**
 * The quorum status of a set of managers. A quorum is more than half of the voters.
 *
 * @param voters the number of voters
 * @param reachable the number of reachable voters
 */
public record Quorum(int voters, int reachable) {

    /** Counts all voters as this manager sees them, including itself. */
    public static Quorum of(Consensus.Status status) {
        return of(status, member -> true);
    }

    /** @param included selects the voters to count */
    public static Quorum of(Consensus.Status status, Predicate<Consensus.Member> included) {
        List<Consensus.Member> voters = status.members().stream()
                .filter(Consensus.Member::voter)
                .filter(included)
                .toList();
        long reachable = voters.stream()
                .filter(voter -> voter.reachable() || voter.nodeId().equals(status.self()))
                .count();
        return new Quorum(voters.size(), (int) reachable);
    }

    /** Returns the quorum size. */
    public int needed() {
        return voters / 2 + 1;
    }

    /** Returns whether the reachable voters form a quorum. */
    public boolean holds() {
        return reachable >= needed();
    }

    /** Returns how many reachable voters can fail without a loss of quorum. */
    public int mayFail() {
        return Math.max(0, reachable - needed());
    }
}
