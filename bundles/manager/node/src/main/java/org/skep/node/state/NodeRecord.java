package org.skep.node.state;

import java.util.List;
import java.util.stream.Stream;
import org.skep.api.node.SwarmMembership;
import org.skep.daemon.Endpoint;
import org.skep.daemon.KnownManagers;
import org.skep.daemon.ManagerStart;

/**
 * The membership data that a node stores in {@code node.json} and reads at startup.
 *
 * @param nodeId empty until a manager has assigned one
 * @param clusterId empty until the node has joined
 * @param phase the progress of initializing, joining or leaving
 * @param start the bootstrap mode, if the node is a manager
 * @param managers the last known managers
 * @param previousManagers the addresses that have left {@code managers}, latest first
 */
public record NodeRecord(
        String nodeId,
        String clusterId,
        Phase phase,
        ManagerStart start,
        AddressConfig addresses,
        List<KnownManagers.Manager> managers,
        List<Endpoint> previousManagers) {

    private static final int MAX_PREVIOUS_MANAGERS = 16;

    public enum Phase {
        /** {@code swarm init} has started but not finished. The next start deletes its state. */
        CREATING,
        /** {@code swarm join} has started but has no certificate yet. The next start deletes its state. */
        JOINING,
        MEMBER,
        /** {@code swarm leave} has started to delete the state. The next start finishes the deletion. */
        LEAVING
    }

    public NodeRecord {
        managers = List.copyOf(managers);
        previousManagers = List.copyOf(previousManagers);
    }

    /**
     * Returns the record of a node that initializes a swarm. {@code ManagerStart.FOUND} bootstraps a new Raft cluster.
     */
    public static NodeRecord creating(String nodeId, String clusterId, AddressConfig addresses) {
        return new NodeRecord(
                nodeId,
                clusterId,
                Phase.CREATING,
                ManagerStart.FOUND,
                addresses,
                List.of(new KnownManagers.Manager(nodeId, addresses.advertise())),
                List.of());
    }

    /** Returns the record of a node that joins a swarm and has no ID yet. */
    public static NodeRecord joining(AddressConfig addresses, KnownManagers.Manager manager) {
        return new NodeRecord("", "", Phase.JOINING, ManagerStart.JOIN, addresses, List.of(manager), List.of());
    }

    NodeRecord withPhase(Phase next) {
        return new NodeRecord(nodeId, clusterId, next, start, addresses, managers, previousManagers);
    }

    /**
     * Returns the record of a full member. The bootstrap mode becomes {@code ManagerStart.JOIN}, with which a manager
     * starts from its stored Raft state.
     */
    public NodeRecord asMember(String assignedNodeId, String assignedClusterId) {
        return new NodeRecord(
                assignedNodeId,
                assignedClusterId,
                Phase.MEMBER,
                ManagerStart.JOIN,
                addresses,
                managers,
                previousManagers);
    }

    public NodeRecord withStart(ManagerStart next) {
        return new NodeRecord(nodeId, clusterId, phase, next, addresses, managers, previousManagers);
    }

    public NodeRecord withAddresses(AddressConfig next) {
        return new NodeRecord(nodeId, clusterId, phase, start, next, managers, previousManagers);
    }

    public NodeRecord withManagers(List<KnownManagers.Manager> next) {
        List<Endpoint> previous = Stream.concat(
                        managers.stream().map(KnownManagers.Manager::address), previousManagers.stream())
                .filter(address ->
                        next.stream().noneMatch(manager -> manager.address().equals(address)))
                .distinct()
                .limit(MAX_PREVIOUS_MANAGERS)
                .toList();
        return new NodeRecord(nodeId, clusterId, phase, start, addresses, next, previous);
    }

    boolean isInPhase(Phase other) {
        return phase == other;
    }

    public SwarmMembership membership() {
        return new SwarmMembership(nodeId, clusterId);
    }

    /** Returns this node as an entry of the manager list. */
    public KnownManagers.Manager self() {
        return new KnownManagers.Manager(nodeId, addresses.advertise());
    }
}
