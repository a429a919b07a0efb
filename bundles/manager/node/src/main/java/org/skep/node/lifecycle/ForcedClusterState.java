package org.skep.node.lifecycle;

import java.util.List;
import java.util.stream.Stream;
import org.skep.node.state.NodeRecord;
import org.skep.protocol.Cluster;
import org.skep.protocol.ManagerStatus;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Peer;
import org.skep.rules.volume.UnverifiedVolumes;
import org.skep.store.Transaction;

/** The store changes for {@code --force-new-cluster}, which make this node the only manager. */
public record ForcedClusterState(NodeRecord self) {

    private static final String DEMOTION_MESSAGE = "demoted by swarm init --force-new-cluster";

    /** Demotes the other managers and marks them down. A demoted manager that returns continues as a worker. */
    public void apply(Transaction tx) {
        List<Node> managers = tx.nodes().all().stream()
                .filter(node -> isManager(node) || node.getId().equals(self.nodeId()))
                .toList();
        tx.cluster().ifPresent(cluster -> tx.update(withFormerManagers(cluster, managers)));
        managers.forEach(node -> tx.update(
                node.getId().equals(self.nodeId()) ? toSoleManager(node) : toDownWorker(node, DEMOTION_MESSAGE)));
        // The other managers may have moved data, or may still do so.
        List.copyOf(tx.volumes().all()).forEach(volume -> tx.update(UnverifiedVolumes.mark(volume)));
    }

    /** Records the addresses at which the nodes look for managers that continue as a second swarm. */
    private Cluster withFormerManagers(Cluster cluster, List<Node> managers) {
        Stream<Peer> demoted = managers.stream()
                .map(node -> Peer.newBuilder()
                        .setNodeId(node.getId())
                        .setAddr(node.getManagerStatus().getAddr())
                        .build());
        return cluster.toBuilder()
                .clearFormerManagers()
                .addAllFormerManagers(Stream.concat(cluster.getFormerManagersList().stream(), demoted)
                        .filter(peer -> !peer.getNodeId().equals(self.nodeId())
                                && !peer.getAddr().isEmpty())
                        .distinct()
                        .toList())
                .build();
    }

    /** Returns whether the node is a manager or is being promoted. */
    public static boolean isManager(Node node) {
        return node.getRole() == NodeRole.NODE_ROLE_MANAGER
                || node.getSpec().getDesiredRole() == NodeRole.NODE_ROLE_MANAGER;
    }

    private Node toSoleManager(Node node) {
        return node.toBuilder()
                .setRole(NodeRole.NODE_ROLE_MANAGER)
                .setSpec(node.getSpec().toBuilder().setDesiredRole(NodeRole.NODE_ROLE_MANAGER))
                .setManagerStatus(ManagerStatus.newBuilder()
                        .setAddr(self.addresses().advertise().toString()))
                .build();
    }

    public static Node toDownWorker(Node node, String message) {
        return node.toBuilder()
                .setRole(NodeRole.NODE_ROLE_WORKER)
                .setSpec(node.getSpec().toBuilder().setDesiredRole(NodeRole.NODE_ROLE_WORKER))
                .clearManagerStatus()
                .setStatus(node.getStatus().toBuilder()
                        .setState(NodeStatus.State.DOWN)
                        .setMessage(message))
                .build();
    }
}
