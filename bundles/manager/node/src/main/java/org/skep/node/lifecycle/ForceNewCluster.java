package org.skep.node.lifecycle;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.daemon.ManagerStart;
import org.skep.node.state.AddressConfig;
import org.skep.node.state.NodeRecord;
import org.skep.node.state.NodeState;
import org.skep.store.Store;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@code swarm init --force-new-cluster}, which makes this manager the only manager of its swarm. If the
 * daemon stops during the operation, the operation continues at the next start.
 */
public final class ForceNewCluster {

    private static final Logger LOG = LoggerFactory.getLogger(ForceNewCluster.class);
    private static final Duration LEADERSHIP_TIMEOUT = Duration.ofSeconds(10);

    private final NodeState state;
    private final ManagerServices services;

    /** Avoids logging the same error on every retry. */
    private String lastLoggedError = "";

    public ForceNewCluster(NodeState state, ManagerServices services) {
        this.state = state;
        this.services = services;
    }

    /**
     * Records the operation in the node's state, so that Raft next starts with this node as its only member.
     *
     * @param addresses the node's addresses from now on
     */
    public void begin(NodeRecord node, AddressConfig addresses) {
        LOG.warn("Forcing a new cluster with this node as the only manager");
        NodeRecord updatedRecord = node.withAddresses(addresses).withStart(ManagerStart.FORCE_NEW_CLUSTER);
        state.write(updatedRecord.withManagers(List.of(updatedRecord.self())));
    }

    /** A forced manager stops the other managers of its swarm as soon as it reaches them. */
    void refuseClone(NodeRecord node) {
        boolean hasOtherManagers = Optional.ofNullable(services.store())
                .map(Store::view)
                .map(view -> view.nodes().all().stream()
                        .anyMatch(other -> ForcedClusterState.isManager(other)
                                && !other.getId().equals(node.nodeId())))
                .orElse(true);
        if (hasOtherManagers && state.isClone()) {
            throw SkepException.state(
                    "CLONED_MANAGER",
                    "cannot force a new cluster: this manager's state comes from another machine, and would replace"
                            + " the original swarm when the two meet",
                    "to replace that swarm, add --replace-original; to create a separate swarm, use \"swarm backup\""
                            + " and \"swarm restore\"");
        }
    }

    public boolean isDone() {
        return state.record()
                .filter(nodeRecord -> nodeRecord.start() == ManagerStart.FORCE_NEW_CLUSTER)
                .isEmpty();
    }

    /**
     * Demotes the other managers in the store. The demotion must happen before the leader components start, because
     * those components would wait for those managers. Always called on the same thread.
     */
    public void finish() {
        NodeRecord node = state.member().orElse(null);
        if (node == null || isDone()) {
            return;
        }
        try {
            services.updateAsLeader(LEADERSHIP_TIMEOUT, new ForcedClusterState(node)::apply);
            // Return to the normal start mode, which marks the operation as done.
            state.write(node.withStart(ManagerStart.JOIN));
            lastLoggedError = "";
            // Wake the threads that wait for isDone().
            services.signal();
        } catch (SkepException e) {
            if (!e.line().equals(lastLoggedError)) {
                lastLoggedError = e.line();
                LOG.warn("Cannot demote the other managers yet: {}", lastLoggedError);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
