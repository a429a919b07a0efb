package org.skep.control;

import java.util.List;
import java.util.Optional;
import org.skep.protocol.Cluster;
import org.skep.protocol.ClusterSpec;
import org.skep.protocol.NodeRole;
import org.skep.protocol.control.CapacityUsage;
import org.skep.protocol.placement.Rebalancer;

/** Reads and changes swarm-wide settings: join tokens, the unlock key, the root CA and the managers. */
public interface Clusters {

    /** Returns the cluster object without its keys and tokens. */
    Cluster get();

    /**
     * Updates the cluster specification. Enabling autolock creates an unlock key; disabling autolock removes the key.
     *
     * @param version the cluster version that {@code spec} was derived from
     * @param spec derived from the result of {@link #get}; the omitted secrets are kept
     * @return the cluster without its keys and tokens
     */
    Cluster update(long version, ClusterSpec spec);

    /** Performs {@link #update} and {@link #rotateRoot} in one transaction. */
    void updateAndRotateRoot(long version, ClusterSpec spec, Optional<Signer> signer, long forceRotateCounter);

    /** Returns the join token for a role and the addresses of the managers. */
    Invitation joinToken(NodeRole role, boolean rotate);

    /**
     * Returns the key that unlocks a locked manager.
     *
     * @throws org.skep.api.SkepException {@code NOT_AUTOLOCKED} if autolock is disabled
     */
    String unlockKey(boolean rotate);

    /** Returns the root certificates that nodes trust, as PEM. */
    String rootCertificate();

    /**
     * Starts a root CA rotation. {@link #rotation} reports the progress.
     *
     * @param signer the new certificate and key; empty to generate both
     * @param forceRotateCounter Docker's {@code ForceRotate} counter; 0 to keep the current value
     */
    void rotateRoot(Optional<Signer> signer, long forceRotateCounter);

    /** Returns the progress of the root CA rotation. */
    Rotation rotation();

    /**
     * Moves tasks from heavily loaded nodes to other nodes by replacing the tasks. The moves continue after this method
     * returns. A task has a {@code relocation} until the task is moved, or until the move turns out to be impossible.
     *
     * @param dryRun true to return the moves without moving any task
     * @param maxParallel the maximum number of concurrent moves
     * @return the moves in order; empty if the swarm is balanced
     * @throws org.skep.api.SkepException {@code REBALANCING} if an earlier rebalancing is in progress
     */
    List<Rebalancer.Move> rebalance(boolean dryRun, int maxParallel);

    /**
     * Returns the Raft status of the managers. Without a leader, this manager reports its own view.
     *
     * @throws org.skep.api.SkepException {@code NOT_A_MANAGER}
     */
    ManagersStatus managers();

    /**
     * The information that a node needs to join: a join token and the addresses of the managers.
     *
     * @param token a secret; show the token only to the requesting user
     * @param managers the addresses of the managers, the leader first
     */
    record Invitation(String token, List<String> managers) {
        @Override
        public String toString() {
            return "Invitation[" + managers + "]";
        }
    }

    /** A CA's certificate and private key, as PEM. */
    record Signer(String certificate, String key) {
        @Override
        public String toString() {
            return "Signer[]";
        }
    }

    /**
     * The progress of a root CA rotation.
     *
     * @param underWay false if all nodes have certificates from the same root
     * @param rotatedNodes the number of nodes with a certificate from the new root
     * @param nodes the number of nodes in the swarm
     */
    record Rotation(boolean underWay, int rotatedNodes, int nodes) {}

    /**
     * The Raft status of the swarm.
     *
     * @param answeredBy the node ID of the reporting manager
     * @param leader the leader's node ID; empty if there is no leader
     * @param lostQuorum whether too few managers are reachable to commit changes
     * @param mayFail how many more managers can fail without a loss of quorum
     * @param capacity how full the managers are; empty if the reporting manager runs an older version
     */
    record ManagersStatus(
            String answeredBy,
            String leader,
            long term,
            long commitIndex,
            long appliedIndex,
            boolean lostQuorum,
            int mayFail,
            List<Manager> managers,
            Optional<CapacityUsage> capacity) {
        public ManagersStatus {
            managers = List.copyOf(managers);
        }
    }

    /**
     * The Raft status of one manager.
     *
     * @param voter false while the manager is a learner
     * @param lag the number of log entries that the manager is behind; -1 if unknown
     */
    record Manager(
            String nodeId,
            String hostname,
            String address,
            boolean voter,
            boolean leader,
            boolean reachable,
            long lag) {}
}
