package org.skep.docker.api.swarm;

import org.skep.control.SwarmLifecycle;

/** Checks whether this node is an active manager, and can therefore serve swarm state. */
public record ManagerRoleGuard(SwarmLifecycle swarm) {

    boolean isWorker() {
        SwarmLifecycle.Status status = swarm.membership();
        return status.state() != SwarmLifecycle.State.INACTIVE && !status.manager();
    }

    boolean isManager() {
        SwarmLifecycle.Status status = swarm.membership();
        return status.state() == SwarmLifecycle.State.ACTIVE && status.manager();
    }
}
