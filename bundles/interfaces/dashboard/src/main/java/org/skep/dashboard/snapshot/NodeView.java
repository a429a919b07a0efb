package org.skep.dashboard.snapshot;

import static java.util.Map.entry;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.skep.protocol.HostNetworking;
import org.skep.protocol.Node;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Platform;
import org.skep.protocol.PortConfig;
import org.skep.protocol.Times;

/**
 * Converts a node to the dashboard's JSON form. The key {@code lacks} holds the node's networking warnings, and
 * {@code taken} its conflicting ports.
 */
final class NodeView {

    private static final double NANO_CPUS_PER_CPU = 1e9;

    private NodeView() {}

    static Map<String, Object> of(Node node) {
        NodeDescription description = node.getDescription();
        NodeStatus status = node.getStatus();
        Platform platform = description.getPlatform();
        String hostname = description.getHostname();
        return Map.ofEntries(
                entry("name", hostname.isEmpty() ? node.getId() : hostname),
                entry("state", lowerCaseName(status.getState())),
                entry("message", status.getMessage()),
                entry(
                        "since",
                        status.hasSince() ? Times.instant(status.getSince()).toEpochMilli() : 0),
                entry("availability", lowerCaseName(node.getSpec().getAvailability())),
                entry("manager", managerStatus(node)),
                entry("desiredManager", node.getSpec().getDesiredRole() == NodeRole.NODE_ROLE_MANAGER),
                entry("address", status.getAddr()),
                entry("cpus", Math.round(description.getResources().getNanoCpus() / NANO_CPUS_PER_CPU)),
                entry("memory", description.getResources().getMemoryBytes()),
                entry("version", description.getEngine().getEngineVersion()),
                entry("platform", platform.getOs() + "/" + platform.getArchitecture()),
                entry("labels", labels(node)),
                entry("problem", description.getProblem()),
                entry("lacks", List.copyOf(description.getNetworking().getWarningsList())),
                entry("taken", conflictingPorts(description.getNetworking())));
    }

    private static String lowerCaseName(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    private static String managerStatus(Node node) {
        if (!node.hasManagerStatus()) {
            return "";
        }
        return node.getManagerStatus().getLeader()
                ? "leader"
                : lowerCaseName(node.getManagerStatus().getReachability());
    }

    private static List<String> labels(Node node) {
        Map<String, String> labels =
                new TreeMap<>(node.getDescription().getEngine().getLabelsMap());
        labels.putAll(node.getSpec().getAnnotations().getLabelsMap());
        return labels.entrySet().stream().map(Object::toString).toList();
    }

    /** Returns the published ports that another program on the node is already using. */
    private static List<Integer> conflictingPorts(HostNetworking networking) {
        return networking.getPortsTakenList().stream()
                .map(PortConfig::getPublishedPort)
                .toList();
    }
}
