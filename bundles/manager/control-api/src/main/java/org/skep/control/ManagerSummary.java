package org.skep.control;

import org.skep.protocol.control.Manager;
import org.skep.protocol.control.Managers;

/** Describes the quorum and the fault tolerance of the managers for users. */
public final class ManagerSummary {

    private ManagerSummary() {}

    public static String of(Managers managers) {
        long voters =
                managers.getManagersList().stream().filter(Manager::getVoter).count();
        long unreachable = unreachable(managers);
        String all = count(voters, "manager");
        if (managers.getLostQuorum()) {
            return "Only " + (voters - unreachable) + " of " + all
                    + " reachable. Existing tasks keep running, but the swarm cannot be changed.";
        }
        if (managers.getLeader().isEmpty()) {
            return "The managers are electing a leader.";
        }
        return (unreachable == 0 ? all : unreachable + " of " + all + " unreachable") + ", "
                + (managers.getMayFail() == 0
                        ? "no fault tolerance."
                        : "can tolerate " + count(managers.getMayFail(), "failure") + ".");
    }

    public static long unreachable(Managers managers) {
        return managers.getManagersList().stream()
                .filter(manager -> manager.getVoter() && !manager.getReachable())
                .count();
    }

    private static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }
}
