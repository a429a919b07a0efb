package org.skep.control;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.skep.backup.file.Backup;
import org.skep.daemon.Endpoint;
import org.skep.protocol.ClusterSpec;
import org.skep.protocol.NodeSpec;

/** Manages this node's swarm membership. Available on every node, including a node that is not in a swarm. */
public interface SwarmLifecycle {

    /**
     * Initializes a swarm with this node as its first manager. Returns when the node is the leader and can run tasks.
     *
     * @return the ID of this node
     * @throws org.skep.api.SkepException {@code ALREADY_IN_SWARM}, {@code INVALID_ADDRESS} or {@code PORT_IN_USE}
     */
    String init(Creation initRequest) throws InterruptedException;

    /**
     * Joins an existing swarm in the role of the token. Returns when the node is ready, or after 20 seconds with
     * {@link Joined#pending} set, in which case the join continues in the background.
     *
     * @throws org.skep.api.SkepException {@code ALREADY_IN_SWARM}, {@code INVALID_TOKEN}, {@code INVALID_ADDRESS},
     *     {@code PORT_IN_USE} (managers only; a worker needs no ports), {@code UNREACHABLE} or {@code WRONG_CA}; the
     *     node and the swarm are unchanged
     */
    Joined join(Admission joinRequest) throws InterruptedException;

    /**
     * Makes this node the only manager of the swarm, using the node's local state. Use this method when the other
     * managers are lost.
     *
     * @param replace whether a clone of a manager's disk may replace the swarm of the original
     * @return the ID of this node
     * @throws org.skep.api.SkepException {@code NOT_A_MANAGER} or {@code CLONED_MANAGER}
     */
    String forceNewCluster(Addresses addresses, boolean replace) throws InterruptedException;

    /**
     * Restores a swarm from a backup, with this node as its first manager. The services run again, and the workers
     * reconnect if this node has the address of a former manager. Returns as {@link #init} does.
     *
     * @return the ID of this node
     * @throws org.skep.api.SkepException as for {@link #init}
     */
    String restore(Backup backup, Addresses addresses) throws InterruptedException;

    /**
     * Unlocks a locked manager.
     *
     * @throws org.skep.api.SkepException {@code INVALID_UNLOCK_KEY} or {@code NOT_LOCKED}
     */
    void unlock(String key) throws InterruptedException;

    /**
     * Leaves the swarm: stops this node's tasks and deletes its copy of the state.
     *
     * @param force required on a manager
     * @return the directory with this manager's images, if they were kept because the other managers may have no copy
     * @throws org.skep.api.SkepException {@code NOT_IN_SWARM} or {@code FORCE_REQUIRED}
     */
    Optional<Path> leave(boolean force) throws InterruptedException;

    /** Returns this node's status. May block, because it queries the engine's version. */
    Status status();

    /** As {@link #status}, but does not query the engine and does not block. */
    Status membership();

    /**
     * The addresses of this node. An empty value is chosen automatically.
     *
     * @param advertise an address, host name or interface, with an optional port
     * @param listen an address or interface, with an optional port
     * @param dataPath the address or interface for traffic between containers
     */
    record Addresses(Optional<String> advertise, Optional<String> listen, Optional<String> dataPath) {
        /** All addresses are chosen automatically. */
        public static final Addresses CHOSEN = new Addresses(Optional.empty(), Optional.empty(), Optional.empty());
    }

    /**
     * The init request: the options of {@code swarm init}.
     *
     * @param spec the cluster specification; unset fields get their defaults
     * @param addressPools the default address pools in CIDR notation; empty for the default
     * @param subnetSize 0 for the default
     * @param dataPathPort 0 for the default
     */
    record Creation(
            Addresses addresses,
            NodeSpec.Availability availability,
            ClusterSpec spec,
            List<String> addressPools,
            int subnetSize,
            int dataPathPort) {}

    /**
     * The join request: the options of {@code swarm join}.
     *
     * @param token the join token, from {@code swarm join-token}
     * @param timeout replaces the default time after which the join continues in the background
     */
    record Admission(
            Endpoint manager,
            String token,
            Addresses addresses,
            NodeSpec.Availability availability,
            Optional<Duration> timeout) {
        public Admission(Endpoint manager, String token, Addresses addresses, NodeSpec.Availability availability) {
            this(manager, token, addresses, availability, Optional.empty());
        }

        @Override
        public String toString() {
            return "Admission[" + manager + "]";
        }
    }

    /**
     * The result of a join.
     *
     * @param pending whether the join continues in the background
     */
    record Joined(String nodeId, boolean manager, boolean pending) {}

    /**
     * The swarm status of this node.
     *
     * @param nodeId empty outside a swarm
     * @param clusterId empty outside a swarm
     * @param error why the node cannot participate in the swarm, or empty
     * @param remedy how the operator can fix the state {@link State#ERROR}, or empty
     * @param warning a problem that affects other nodes although this node works, or empty
     * @param advertise the advertised address; empty outside a swarm
     * @param managers the last known addresses of the managers
     * @param runtime the name of the runtime driver, such as {@code docker}; empty if there is none
     * @param runtimeVersion the version of the runtime's engine
     */
    record Status(
            State state,
            String nodeId,
            String clusterId,
            boolean manager,
            boolean leader,
            String error,
            String remedy,
            String warning,
            Optional<Endpoint> advertise,
            List<Endpoint> managers,
            String hostname,
            String runtime,
            String runtimeVersion) {
        public Status {
            managers = List.copyOf(managers);
        }
    }

    /** The local node state that {@code info} prints. */
    enum State {
        INACTIVE,
        PENDING,
        ACTIVE,
        LOCKED,
        ERROR
    }
}
