package org.skep.control.server.cluster;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
import org.skep.protocol.upgrade.PreviousRelease;
import org.skep.rules.StockEngine;

/**
 * The steps of a plug-in's update: a trial on one node, and then all nodes. The earlier version remains the current
 * version until every node runs the new version, so a rollback only ends the update.
 */
record PluginRollout(Collection<Node> nodes, Instant now) {

    /** The time for the download and the report. */
    private static final Duration REPORT_MARGIN = Duration.ofMinutes(2);

    /**
     * Starts one update of several plug-ins, which replaces their updates in progress.
     *
     * @param targets the new versions by plug-in ID
     */
    List<SwarmPlugin> start(List<SwarmPlugin> all, Map<String, PluginVersion> targets, String leaderId) {
        List<SwarmPlugin> members = all.stream()
                .filter(plugin -> targets.containsKey(plugin.getId()))
                .toList();
        List<SwarmPlugin> idle =
                members.stream().map(PluginVersions::withoutHistory).toList();
        PluginUpdateStatus update = PluginUpdateStatus.newBuilder()
                .setId(Ids.random())
                .setState(State.TRIAL)
                .setTrialNodeId(trialNode(idle, leaderId))
                .addAllFailedNodeIds(nodes.stream()
                        .filter(node -> problem(idle, node).isPresent())
                        .map(Node::getId)
                        .toList())
                .setChangedAt(Times.timestamp(now))
                .build();
        return all.stream()
                .map(plugin -> {
                    PluginVersion target = targets.get(plugin.getId());
                    if (target == null) {
                        return members.stream().anyMatch(member -> PluginVersions.shareUpdate(member, plugin))
                                ? withState(plugin, State.ROLLED_BACK, "another command has replaced the update")
                                : plugin;
                    }
                    return target.getFile().equals(plugin.getFile())
                            ? PluginVersions.with(
                                    plugin.toBuilder().clearUpdate().build(), target)
                            : plugin.toBuilder()
                                    .setUpdate(update.toBuilder().setTarget(target))
                                    .build();
                })
                .toList();
    }

    /** The trial must activate as many components as possible. The leader has all roles. */
    private String trialNode(List<SwarmPlugin> plugins, String leaderId) {
        return nodes.stream()
                .filter(node ->
                        !isDown(node) && !StockEngine.runsOn(node) && !PreviousRelease.isTooOld(node.getDescription()))
                .min(Comparator.comparingLong((Node node) -> plugins.stream()
                                .mapToLong(plugin -> PluginVersions.report(plugin, node)
                                        .filter(report -> report.getProblem().isEmpty())
                                        .map(HostPlugin::getWaitingComponents)
                                        .orElse(Integer.MAX_VALUE))
                                .sum())
                        .thenComparing(node -> !node.getId().equals(leaderId))
                        .thenComparing(Node::getId))
                .map(Node::getId)
                .orElse(leaderId);
    }

    /** Returns the plug-in after the step that the nodes' reports allow for all plug-ins of its update. */
    SwarmPlugin advance(SwarmPlugin plugin, List<SwarmPlugin> all) {
        if (!PluginVersions.isUpdating(plugin)) {
            return plugin;
        }
        PluginUpdateStatus update = plugin.getUpdate();
        List<SwarmPlugin> members = all.stream()
                .filter(other -> PluginVersions.shareUpdate(plugin, other))
                .toList();
        boolean trial = update.getState() == State.TRIAL;
        List<Node> updated = nodes.stream()
                .filter(node -> !isDown(node) && (!trial || node.getId().equals(update.getTrialNodeId())))
                .toList();
        if (trial && updated.isEmpty()) {
            return withState(plugin, State.ROLLED_BACK, "the node that tried the version went down");
        }
        for (Node node : updated) {
            Optional<String> problem = problem(members, node);
            if (problem.isPresent() && (trial || !update.getFailedNodeIdsList().contains(node.getId()))) {
                return withState(plugin, State.ROLLED_BACK, Names.of(node) + ": " + problem.get());
            }
        }
        Optional<Node> pending = updated.stream()
                .filter(node -> members.stream()
                        .anyMatch(member -> PluginVersions.report(member, node).isEmpty()))
                .findFirst();
        if (pending.isPresent()) {
            return now.isBefore(deadline(plugin, all))
                    ? plugin
                    : withState(
                            plugin,
                            State.ROLLED_BACK,
                            Names.of(pending.get()) + ": the node sent no result within "
                                    + stepTimeout(plugin, all).toSeconds() + "s");
        }
        if (trial) {
            return withState(plugin, State.UPDATING, "");
        }
        return PluginVersions.with(withState(plugin, State.COMPLETED, ""), update.getTarget()).toBuilder()
                .setPrevious(PluginVersions.current(plugin).toBuilder()
                        .setReplacedBy(members.size() > 1 ? update.getId() : ""))
                .setUpdatedAt(Times.timestamp(now))
                .build();
    }

    /** Returns the time at which the update is rolled back if a node has not reported. */
    static Instant deadline(SwarmPlugin plugin, List<SwarmPlugin> all) {
        return Times.instant(plugin.getUpdate().getChangedAt()).plus(stepTimeout(plugin, all));
    }

    /** A node may use the start timeout for the attempt, and again for the return to the earlier version. */
    private static Duration stepTimeout(SwarmPlugin plugin, List<SwarmPlugin> all) {
        return all.stream()
                .filter(other -> PluginVersions.shareUpdate(plugin, other))
                .map(member -> PluginVersions.startTimeout(member.getUpdate().getTarget()))
                .reduce(Duration.ZERO, Duration::plus)
                .multipliedBy(2)
                .plus(REPORT_MARGIN);
    }

    private SwarmPlugin withState(SwarmPlugin plugin, State state, String error) {
        return plugin.toBuilder()
                .setUpdate(plugin.getUpdate().toBuilder()
                        .setState(state)
                        .setError(error)
                        .setChangedAt(Times.timestamp(now)))
                .build();
    }

    private static Optional<String> problem(List<SwarmPlugin> plugins, Node node) {
        return plugins.stream()
                .flatMap(plugin -> PluginVersions.problem(plugin, node).stream())
                .findFirst();
    }

    private static boolean isDown(Node node) {
        return node.getStatus().getState() == NodeStatus.State.DOWN;
    }
}
