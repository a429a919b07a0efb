package org.skep.protocol;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.skep.protocol.plugin.HostPlugin;
import org.skep.protocol.plugin.PluginUpdateStatus.State;
import org.skep.protocol.plugin.PluginVersion;
import org.skep.protocol.plugin.SwarmPlugin;

/** Reads and changes the versions of a swarm plug-in. */
public final class PluginVersions {

    public static final Duration DEFAULT_START_TIMEOUT = Duration.ofSeconds(30);

    private PluginVersions() {}

    public static PluginVersion current(SwarmPlugin plugin) {
        PluginVersion.Builder version = PluginVersion.newBuilder()
                .setVersion(plugin.getVersion())
                .setDescription(plugin.getDescription())
                .setFile(plugin.getFile());
        return (plugin.hasStartTimeout() ? version.setStartTimeout(plugin.getStartTimeout()) : version).build();
    }

    /** Returns the plug-in with another current version. */
    public static SwarmPlugin with(SwarmPlugin plugin, PluginVersion version) {
        SwarmPlugin.Builder changed = plugin.toBuilder()
                .setVersion(version.getVersion())
                .setDescription(version.getDescription())
                .setFile(version.getFile())
                .clearStartTimeout();
        return (version.hasStartTimeout() ? changed.setStartTimeout(version.getStartTimeout()) : changed).build();
    }

    public static SwarmPlugin withoutHistory(SwarmPlugin plugin) {
        return plugin.toBuilder().clearPrevious().clearUpdate().build();
    }

    public static boolean isUpdating(SwarmPlugin plugin) {
        State state = plugin.getUpdate().getState();
        return state == State.TRIAL || state == State.UPDATING;
    }

    /** Returns the plug-in in the version that the node must run. */
    public static SwarmPlugin assignedTo(SwarmPlugin plugin, String nodeId) {
        State state = plugin.getUpdate().getState();
        boolean updated = state == State.UPDATING
                || state == State.TRIAL && plugin.getUpdate().getTrialNodeId().equals(nodeId);
        return withoutHistory(updated ? with(plugin, plugin.getUpdate().getTarget()) : plugin);
    }

    /** Returns the node's report on the version that the node must run; empty if the node has sent none yet. */
    public static Optional<HostPlugin> report(SwarmPlugin plugin, Node node) {
        String digest = assignedTo(plugin, node.getId()).getFile().getDigest();
        return node.getDescription().getPluginsList().stream()
                .filter(reported -> reported.getId().equals(plugin.getId())
                        && reported.getDigest().equals(digest))
                .findFirst();
    }

    /** Returns the node's report that the bundle is disabled there. */
    public static Optional<HostPlugin> disabledReport(String bundle, Node node) {
        return node.getDescription().getPluginsList().stream()
                .filter(reported -> reported.getDisabled() && reported.getId().equals(bundle))
                .findFirst();
    }

    /** Returns the versions whose jars the managers must keep. */
    public static List<PluginVersion> retained(SwarmPlugin plugin) {
        List<PluginVersion> versions = new ArrayList<>(List.of(current(plugin)));
        if (plugin.hasPrevious()) {
            versions.add(plugin.getPrevious());
        }
        if (isUpdating(plugin)) {
            versions.add(plugin.getUpdate().getTarget());
        }
        return versions;
    }

    public static Duration startTimeout(PluginVersion version) {
        return version.hasStartTimeout() ? Times.duration(version.getStartTimeout()) : DEFAULT_START_TIMEOUT;
    }

    /** Returns a key that is equal for the plug-ins that a node changes in one step. */
    public static String group(SwarmPlugin plugin) {
        return plugin.getGroup().isEmpty() ? plugin.getId() : plugin.getGroup();
    }

    /** Returns whether one update in progress has both plug-ins. */
    public static boolean shareUpdate(SwarmPlugin one, SwarmPlugin other) {
        return isUpdating(one)
                && isUpdating(other)
                && one.getUpdate().getId().equals(other.getUpdate().getId());
    }

    /** Returns why the plug-in does not run on the node, as the node has reported it. */
    public static Optional<String> problem(SwarmPlugin plugin, Node node) {
        return report(plugin, node).map(HostPlugin::getProblem).filter(problem -> !problem.isEmpty());
    }
}
