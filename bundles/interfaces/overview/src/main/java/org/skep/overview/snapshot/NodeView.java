package org.skep.overview.snapshot;

import static java.util.Map.entry;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.skep.protocol.Node;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Platform;
import org.skep.protocol.Times;

/** Converts a node to the dashboard's JSON form. The key {@code lacks} holds the node's networking warnings. */
final class NodeView {

    private static final double NANO_CPUS_PER_CPU = 1e9;

    private NodeView() {}

    /** @param running the number of running tasks, which is unknown unless the node is ready */
    static Map<String, Object> of(Node node, Status summary, long running) {
        NodeDescription description = node.getDescription();
        NodeStatus status = node.getStatus();
        Platform platform = description.getPlatform();
        String hostname = description.getHostname();
        return Map.ofEntries(
                entry("name", hostname.isEmpty() ? node.getId() : hostname),
                entry("state", Status.lowerCase(status.getState())),
                entry("status", summary.toJson()),
                entry("running", status.getState() == NodeStatus.State.READY ? String.valueOf(running) : "unknown"),
                entry(
                        "since",
                        status.hasSince() ? Times.instant(status.getSince()).toEpochMilli() : 0),
                entry("availability", Status.lowerCase(node.getSpec().getAvailability())),
                entry("manager", managerStatus(node)),
                entry("desiredManager", node.getSpec().getDesiredRole() == NodeRole.NODE_ROLE_MANAGER),
                entry("address", status.getAddr()),
                entry("cpus", Math.round(description.getResources().getNanoCpus() / NANO_CPUS_PER_CPU)),
                entry("memory", description.getResources().getMemoryBytes()),
                entry("version", description.getEngine().getEngineVersion()),
                entry("platform", platform.getOs() + "/" + platform.getArchitecture()),
                entry("labels", labels(node)),
                entry("lacks", List.copyOf(description.getNetworking().getWarningsList())));
    }

    private static String managerStatus(Node node) {
        if (!node.hasManagerStatus()) {
            return "";
        }
        return node.getManagerStatus().getLeader()
                ? "leader"
                : Status.lowerCase(node.getManagerStatus().getReachability());
    }

    private static List<String> labels(Node node) {
        Map<String, String> labels =
                new TreeMap<>(node.getDescription().getEngine().getLabelsMap());
        labels.putAll(node.getSpec().getAnnotations().getLabelsMap());
        return labels.entrySet().stream().map(Object::toString).toList();
    }
}
