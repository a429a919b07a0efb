package org.skep.control.server.cluster;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.Ids;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.PluginVersions;
import org.skep.protocol.Times;
import org.skep.protocol.plugin.HostPlugin;
import org.skep.protocol.plugin.PluginUpdateStatus;
import org.skep.protocol.plugin.PluginUpdateStatus.State;
import org.skep.protocol.plugin.PluginVersion;
import org.skep.protocol.plugin.SwarmPlugin;

/**
 * The steps of a plug-in's update: a trial on one node, and then all nodes. The earlier version remains the current
 * version until every node runs the new version, so a rollback only ends the update.
 */
record PluginRollout(Collection<Node> nodes, Instant now) {

    /** The time for the download and the report. */
    private static final Duration REPORT_MARGIN = Duration.ofMinutes(2);

    /** Starts an update, which replaces any update in progress. */
    SwarmPlugin start(SwarmPlugin plugin, PluginVersion target, String leaderId) {
        SwarmPlugin idle = plugin.toBuilder().clearUpdate().build();
        if (target.getFile().equals(plugin.getFile())) {
            return PluginVersions.with(idle, target);
        }
        // The trial must activate as many components as possible. The leader has all roles.
        String trialNodeId = nodes.stream()
                // Older nodes do not report the components that fail or wait.
                .filter(node -> !isDown(node) && node.getDescription().getFeatureLevel() >= FeatureLevel.SAFE_PLUGINS)
                .min(Comparator.comparingInt((Node node) -> PluginVersions.report(idle, node)
                                .filter(report -> report.getProblem().isEmpty())
                                .map(HostPlugin::getWaitingComponents)
                                .orElse(Integer.MAX_VALUE))
                        .thenComparing(node -> !node.getId().equals(leaderId))
                        .thenComparing(Node::getId))
                .map(Node::getId)
                .orElse(leaderId);
        return idle.toBuilder()
                .setUpdate(PluginUpdateStatus.newBuilder()
                        .setId(Ids.random())
                        .setState(State.TRIAL)
                        .setTarget(target)
                        .setTrialNodeId(trialNodeId)
                        .addAllFailedNodeIds(nodes.stream()
                                .filter(node -> problem(idle, node).isPresent())
                                .map(Node::getId)
                                .toList())
                        .setChangedAt(Times.timestamp(now)))
                .build();
    }

    /** Returns the plug-in after the step that the nodes' reports allow, or unchanged. */
    SwarmPlugin advance(SwarmPlugin plugin) {
        if (!PluginVersions.isUpdating(plugin)) {
            return plugin;
        }
        PluginUpdateStatus update = plugin.getUpdate();
        boolean trial = update.getState() == State.TRIAL;
        List<Node> updated = nodes.stream()
                .filter(node -> !isDown(node) && (!trial || node.getId().equals(update.getTrialNodeId())))
                .toList();
        if (trial && updated.isEmpty()) {
            return withState(plugin, State.ROLLED_BACK, "the node that tried the version went down");
        }
        for (Node node : updated) {
            Optional<String> problem = problem(plugin, node);
            if (problem.isPresent() && (trial || !update.getFailedNodeIdsList().contains(node.getId()))) {
                return withState(plugin, State.ROLLED_BACK, Names.of(node) + ": " + problem.get());
            }
        }
        Optional<Node> pending = updated.stream()
                .filter(node -> PluginVersions.report(plugin, node).isEmpty())
                .findFirst();
        if (pending.isPresent()) {
            return now.isBefore(deadline(update))
                    ? plugin
                    : withState(
                            plugin,
                            State.ROLLED_BACK,
                            Names.of(pending.get()) + ": the node sent no result within "
                                    + stepTimeout(update).toSeconds() + "s");
        }
        if (trial) {
            return withState(plugin, State.UPDATING, "");
        }
        return PluginVersions.with(withState(plugin, State.COMPLETED, ""), update.getTarget()).toBuilder()
                .setPrevious(PluginVersions.current(plugin))
                .setUpdatedAt(Times.timestamp(now))
                .build();
    }

    /** Returns the time at which the update is rolled back if a node has not reported. */
    static Instant deadline(PluginUpdateStatus update) {
        return Times.instant(update.getChangedAt()).plus(stepTimeout(update));
    }

    /** A node may use the start timeout for the attempt, and again for the return to the earlier version. */
    private static Duration stepTimeout(PluginUpdateStatus update) {
        return PluginVersions.startTimeout(update.getTarget()).multipliedBy(2).plus(REPORT_MARGIN);
    }

    private SwarmPlugin withState(SwarmPlugin plugin, State state, String error) {
        return plugin.toBuilder()
                .setUpdate(plugin.getUpdate().toBuilder()
                        .setState(state)
                        .setError(error)
                        .setChangedAt(Times.timestamp(now)))
                .build();
    }

    private static Optional<String> problem(SwarmPlugin plugin, Node node) {
        return PluginVersions.report(plugin, node).map(HostPlugin::getProblem).filter(problem -> !problem.isEmpty());
    }

    private static boolean isDown(Node node) {
        return node.getStatus().getState() == NodeStatus.State.DOWN;
    }
}
