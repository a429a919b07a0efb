package org.skep.node;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.api.node.NodeConfig;
import org.skep.api.runtime.NodeRuntime;
import org.skep.control.SwarmLifecycle.State;
import org.skep.control.SwarmLifecycle.Status;
import org.skep.daemon.Endpoint;
import org.skep.daemon.KnownManagers;
import org.skep.node.lifecycle.LocalRoleController;
import org.skep.node.lifecycle.ManagerServices;
import org.skep.node.lifecycle.NodeLifecycle;
import org.skep.node.state.NodeRecord;
import org.skep.node.state.NodeState;
import org.skep.store.Consensus;

/** Builds the swarm status of this node. */
record NodeStatusReporter(
        NodeConfig config, NodeLifecycle lifecycle, LocalRoleController roleController, ManagerServices services) {

    /** The node's state, with an error message and a hint for fixing the error. */
    private record Health(State state, String error, String hint) {
        Health(State state, String error) {
            this(state, error, "");
        }
    }

    /** @param runtime null if no runtime is installed */
    Status report(NodeRuntime runtime) {
        if (runtime == null) {
            return report(/* runtimeName= */ "", /* runtimeVersion= */ "", /* runtimeError= */ "");
        }
        try {
            return report(runtime.name(), runtime.driver().info().version(), "");
        } catch (SkepException e) {
            return report(runtime.name(), "", e.line());
        }
    }

    /** @param runtimeError reported only if the node has no other error */
    Status report(String runtimeName, String runtimeVersion, String runtimeError) {
        NodeState state = lifecycle.state();
        boolean manager = lifecycle.isManager();
        Optional<NodeRecord> member = state.member();
        Health health = health(state, manager);
        return new Status(
                health.state(),
                member.map(NodeRecord::nodeId).orElse(""),
                member.map(NodeRecord::clusterId).orElse(""),
                member.isPresent() && manager,
                member.isPresent() && services.proposer() != null,
                health.error().isEmpty() ? runtimeError : health.error(),
                health.hint(),
                member.isPresent() ? lifecycle.warning() : "",
                member.map(nodeRecord -> nodeRecord.addresses().advertise()),
                member.isPresent() ? managerAddresses() : List.of(),
                config.hostname(),
                runtimeName,
                runtimeVersion);
    }

    private List<Endpoint> managerAddresses() {
        return lifecycle.knownManagers().all().stream()
                .map(KnownManagers.Manager::address)
                .toList();
    }

    private Health health(NodeState state, boolean manager) {
        if (!state.error().isEmpty()) {
            return new Health(State.ERROR, state.error(), state.errorHint());
        }
        if (state.record().isEmpty()) {
            return new Health(State.INACTIVE, "");
        }
        // The node has a record but is not a full member: an init, join or leave is incomplete.
        if (state.member().isEmpty()) {
            return new Health(State.PENDING, "");
        }
        if (lifecycle.locked()) {
            return new Health(State.LOCKED, "the keys of this manager are locked (unlock them with \"swarm unlock\")");
        }
        String rejoinHint = "leave with \"swarm leave" + (manager ? " --force" : "")
                + "\"; run \"swarm join-token\" on a manager for the command to join again";
        if (!roleController.rejection().isEmpty()) {
            return new Health(
                    State.ERROR,
                    roleController.rejection() + " (use \"swarm leave\" to discard this node's swarm state)",
                    rejoinHint);
        }
        boolean hasLeader = manager && hasLeader();
        Optional<Instant> expiredAt = lifecycle.keys().expired();
        // Do not report an expired certificate on a manager that has a leader, because the manager is about to renew
        // the certificate.
        if (expiredAt.isPresent() && !hasLeader) {
            return new Health(
                    State.ERROR,
                    "the certificate of this node expired at " + expiredAt.get() + ": managers no longer accept it ("
                            + rejoinHint + ")",
                    manager
                            ? rejoinHint
                                    + "; if the swarm has no leader, first run \"swarm init --force-new-cluster\" on one manager"
                            : rejoinHint);
        }
        return manager ? managerHealth(hasLeader) : workerHealth();
    }

    private boolean hasLeader() {
        return services.proposer() != null
                || services.consensus().flatMap(Consensus.Status::leader).isPresent();
    }

    private Health managerHealth(boolean hasLeader) {
        String error = roleController.roleChangeError();
        if (error.isEmpty() && lifecycle.state().isSteppingDown()) {
            error = "this manager has stepped down, and becomes a worker when it reaches the new managers";
        }
        return hasLeader
                ? new Health(State.ACTIVE, error)
                : new Health(State.PENDING, error.isEmpty() ? "the swarm has no leader" : error);
    }

    private Health workerHealth() {
        return roleController.hasUpdate()
                ? new Health(State.ACTIVE, roleController.roleChangeError())
                : new Health(State.PENDING, "no manager has responded since this node started");
    }
}
