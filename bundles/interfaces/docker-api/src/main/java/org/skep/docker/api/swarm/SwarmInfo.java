package org.skep.docker.api.swarm;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.skep.api.SkepException;
import org.skep.control.Control;
import org.skep.control.SwarmLifecycle;
import org.skep.daemon.Endpoint;
import org.skep.daemon.KnownManagers;
import org.skep.docker.json.ClusterTree;
import org.skep.docker.json.Tree;
import org.skep.protocol.Cluster;
import org.skep.protocol.Node;

/** Builds the Swarm section of {@code /info}, from which clients determine whether the node is a manager. */
record SwarmInfo(Control control, SwarmLifecycle swarm, List<KnownManagers.Manager> known) {

    Map<String, Object> toJson() {
        SwarmLifecycle.Status status = swarm.membership();
        boolean isManager = status.state() == SwarmLifecycle.State.ACTIVE && status.manager();
        Tree json = new Tree()
                .put("NodeID", status.nodeId())
                .put("NodeAddr", status.advertise().map(Endpoint::host).orElse(""))
                .put("LocalNodeState", status.state().name().toLowerCase(Locale.ROOT))
                .put("ControlAvailable", isManager)
                .put("Error", status.error());
        if (!isManager) {
            return json.put("RemoteManagers", managers(status, List.of())).build();
        }
        try {
            Cluster cluster = control.clusters().get();
            List<Node> nodes = control.nodes().list();
            return json.put("RemoteManagers", managers(status, nodes))
                    .put("Nodes", nodes.size())
                    .put(
                            "Managers",
                            nodes.stream().filter(Node::hasManagerStatus).count())
                    .put("Cluster", ClusterTree.of(cluster))
                    .build();
        } catch (SkepException e) {
            // Without a leader, a manager still reports its own status.
            return json.put("Error", e.line())
                    .put("RemoteManagers", managers(status, List.of()))
                    .build();
        }
    }

    /** Returns null instead of an empty list, as Docker does. */
    private List<Object> managers(SwarmLifecycle.Status status, List<Node> nodes) {
        List<Object> managers = new ArrayList<>();
        for (Endpoint manager : status.managers()) {
            String address = manager.toString();
            managers.add(new Tree()
                    .put(
                            "NodeID",
                            nodes.stream()
                                    .filter(node ->
                                            node.getManagerStatus().getAddr().equals(address))
                                    .map(Node::getId)
                                    .findFirst()
                                    .or(() -> known.stream()
                                            .filter(other -> other.address().equals(manager))
                                            .map(KnownManagers.Manager::nodeId)
                                            .findFirst())
                                    .orElse(""))
                    .put("Addr", address)
                    .build());
        }
        return managers.isEmpty() ? null : managers;
    }
}
