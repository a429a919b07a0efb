package org.skep.dispatcher.topology;

import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.skep.protocol.Network;
import org.skep.protocol.Node;
import org.skep.protocol.Task;
import org.skep.rules.ConstraintRejection;
import org.skep.rules.IngressNetworks;
import org.skep.store.Change;
import org.skep.store.Kind;
import org.skep.store.View;

/**
 * Limits which nodes on the ingress network learn of each other. Every node is on that network, so announcing each node
 * to all others takes quadratic time. Traffic on that network always starts or ends at a task. In a large swarm, a node
 * without such a task is therefore announced only to the nodes that have one.
 */
final class IngressPeers {

    /** The group of the entries of nodes without a task on the ingress network. */
    static final String IDLE_NODES = "idle nodes";

    /** Up to this size, all nodes learn of each other, so that a connectivity check covers every pair of nodes. */
    static final int MAX_FULL_MESH_NODES = 200;

    private final Set<String> nodesWithTask = new HashSet<>();
    private Set<String> ingressNetworkIds = Set.of();
    private boolean fullMesh = true;

    void resync(View view) {
        nodesWithTask.clear();
        view.tasks().all().stream()
                .filter(IngressPeers::isOnIngress)
                .forEach(task -> nodesWithTask.add(task.getNodeId()));
        ingressNetworkIds = findIngress(view);
        fullMesh = isSmall(view);
    }

    /** @return the IDs of the nodes whose entries must be built again */
    Set<String> changed(View view, List<Change> changes) {
        Set<String> affected = new HashSet<>();
        for (Change change : changes) {
            if (change.kind() == Kind.NETWORK) {
                ingressNetworkIds = findIngress(view);
            } else if (change.kind() == Kind.TASK
                    && isOnIngress((Task) change.before()) != isOnIngress((Task) change.after())) {
                affected.add(((Task) Objects.requireNonNullElse(change.after(), change.before())).getNodeId());
            }
        }
        for (String nodeId : affected) {
            if (view.tasks().onNode(nodeId).stream().anyMatch(IngressPeers::isOnIngress)) {
                nodesWithTask.add(nodeId);
            } else {
                nodesWithTask.remove(nodeId);
            }
        }
        if (fullMesh != isSmall(view)) {
            fullMesh = !fullMesh;
            view.nodes().all().stream().map(Node::getId).forEach(affected::add);
        }
        return affected;
    }

    boolean hasIngressTask(String nodeId) {
        return nodesWithTask.contains(nodeId);
    }

    /** Returns a node's entry, addressed to the nodes that need the entry. */
    TopologyUpdate restrict(TopologyUpdate entry) {
        if (fullMesh || hasIngressTask(entry.id())) {
            return entry;
        }
        Set<String> recipients = new HashSet<>(entry.networks());
        if (recipients.removeAll(ingressNetworkIds)) {
            recipients.add(IDLE_NODES);
            recipients.add(entry.id());
        }
        return new TopologyUpdate(entry.id(), recipients, entry.update(), entry.removal());
    }

    private static boolean isOnIngress(Task task) {
        return task != null
                && task.getNetworksCount() > 0
                && ConstraintRejection.isOnNode(task)
                && task.getNetworksList().stream()
                        .anyMatch(
                                attachment -> attachment.getNetwork().getSpec().getIngress());
    }

    private static Set<String> findIngress(View view) {
        return IngressNetworks.find(view).stream().map(Network::getId).collect(Collectors.toSet());
    }

    private static boolean isSmall(View view) {
        return view.nodes().size() <= MAX_FULL_MESH_NODES;
    }
}
