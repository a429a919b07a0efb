package org.skep.docker.api.swarm;

import org.skep.control.Swarm;

/** Checks whether this node is an active manager, and can therefore serve swarm state. */
public record ManagerCheck(Swarm swarm) {

    boolean isWorker() {
        Swarm.Status status = swarm.membership();
        return status.state() != Swarm.State.INACTIVE && !status.manager();
    }

    boolean isManager() {
        Swarm.Status status = swarm.membership();
        return status.state() == Swarm.State.ACTIVE && status.manager();
    }
}
