package org.skep.shell.commands.plugin;

import java.util.Comparator;
import java.util.List;
import org.skep.command.support.listing.NaturalOrder;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.PluginVersions;
import org.skep.protocol.plugin.HostPlugin;
import org.skep.protocol.plugin.SwarmPlugin;

/**
 * The status of a plug-in on one node.
 *
 * @param problem why the plug-in is not running on the node; empty if it is running
 */
record PluginNodeStatus(Node node, State state, String problem) {

    enum State {
        RUNNING,
        /** The node is installing or restarting the plug-in. */
        PENDING,
        FAILED,
        DISABLED,
        /** The node is down. */
        DOWN
    }

    static List<PluginNodeStatus> of(SwarmPlugin plugin, List<Node> nodes) {
        return nodes.stream()
                .map(node -> of(plugin, node))
                .sorted(Comparator.comparing(PluginNodeStatus::hostname, new NaturalOrder()))
                .toList();
    }

    private static PluginNodeStatus of(SwarmPlugin plugin, Node node) {
        // Check only for DOWN: after a leader change, node states are briefly UNKNOWN, and the plug-in status that a
        // node last reported still applies.
        if (node.getStatus().getState() == NodeStatus.State.DOWN) {
            return new PluginNodeStatus(node, State.DOWN, "the node is down");
        }
        State working =
                PluginVersions.disabledReport(plugin.getBundle(), node).isPresent() ? State.DISABLED : State.RUNNING;
        return PluginVersions.report(plugin, node)
                .map(HostPlugin::getProblem)
                .map(problem -> new PluginNodeStatus(node, problem.isEmpty() ? working : State.FAILED, problem))
                .orElseGet(
                        () -> new PluginNodeStatus(node, State.PENDING, "the node has not reported this version yet"));
    }

    String hostname() {
        return node.getDescription().getHostname();
    }

    /** Formats the number of nodes that run the plug-in and the total, such as {@code 2/3}. */
    static String formatRunningCount(List<PluginNodeStatus> statuses) {
        return statuses.stream()
                        .filter(status -> status.state() == State.RUNNING)
                        .count() + "/" + statuses.size()
                + (statuses.stream().anyMatch(status -> status.state() == State.DISABLED) ? " (disabled)" : "");
    }
}
