package org.skep.shell.commands.plugin;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.command.support.progress.WaitLoop;
import org.skep.control.Control;
import org.skep.daemon.SwarmBundles.Drivers;
import org.skep.protocol.Node;
import org.skep.protocol.PluginVersions;
import org.skep.protocol.plugin.HostPlugin;
import org.skep.protocol.plugin.PluginUpdateStatus;
import org.skep.protocol.plugin.PluginVersion;
import org.skep.protocol.plugin.SwarmPlugin;
import org.skep.shell.commands.plugin.PluginNodeStatus.State;

/**
 * Waits for the installation or the update of a plug-in, and reports the result. Skips nodes that are down; those nodes
 * install the plug-in when they reconnect.
 *
 * @param started the plug-in as the leader has stored it for the command
 */
record PluginProgress(Control control, Session session, SwarmPlugin started, Optional<Duration> timeout) {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /** The default time for the nodes' reports, in addition to the start timeout. The leader limits an update itself. */
    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(60);

    private record Snapshot(SwarmPlugin plugin, List<Node> nodes) {

        List<PluginNodeStatus> statuses() {
            return PluginNodeStatus.of(plugin, nodes);
        }
    }

    Outcome detach() {
        int nodes = control.nodes().list().size();
        return Outcome.text(target() + " is being installed on " + nodes + (nodes == 1 ? " node" : " nodes"));
    }

    /** @param nodesBefore the nodes before the change, with their reports on the earlier version */
    Outcome await(List<Node> nodesBefore) throws InterruptedException {
        long start = System.nanoTime();
        Drivers before = DriverUsers.reported(started, nodesBefore);
        if (PluginVersions.isUpdating(started)) {
            WaitLoop<Snapshot> update = poll();
            timeout.ifPresent(update::timeout);
            Snapshot last = update.until(now -> isReplaced(now.plugin()) || !PluginVersions.isUpdating(now.plugin()));
            if (!isReplaced(last.plugin()) && PluginVersions.isUpdating(last.plugin())) {
                throw SkepException.state(
                        "PLUGIN_INCOMPLETE",
                        "the update to " + target() + " has not finished within the timeout; " + problems(last),
                        "the update continues: " + seeStatus());
            }
        }
        Snapshot last = poll().timeout(timeout.map(limit -> limit.minusNanos(System.nanoTime() - start))
                        .orElse(PluginVersions.startTimeout(targetVersion()).plus(REPORT_TIMEOUT)))
                .until(now -> isReplaced(now.plugin())
                        || now.statuses().stream().noneMatch(status -> status.state() == State.PENDING));
        String summary = check(last);
        warnAboutWaitingComponents(last);
        warnAboutRemovedDrivers(before, last);
        return Outcome.text(summary);
    }

    private WaitLoop<Snapshot> poll() {
        return WaitLoop.every(
                        POLL_INTERVAL,
                        () -> new Snapshot(
                                control.plugins().get(started.getId()),
                                control.nodes().list()))
                .detachedMessage("The installation of " + target() + " continues: " + seeStatus() + ".");
    }

    private boolean isReplaced(SwarmPlugin plugin) {
        return !plugin.getUpdate().getId().equals(started.getUpdate().getId());
    }

    /** Returns the summary of a success. */
    private String check(Snapshot last) {
        SwarmPlugin plugin = last.plugin();
        if (isReplaced(plugin)) {
            throw SkepException.state(
                    "PLUGIN_INCOMPLETE", "another command has replaced the update to " + target(), seeStatus());
        }
        String summary = plugin.getName() + " " + plugin.getVersion() + " runs on "
                + PluginNodeStatus.formatRunningCount(last.statuses()).replaceFirst("/(\\d+)", " of $1 nodes");
        String problems = problems(last);
        if (plugin.getUpdate().getState() == PluginUpdateStatus.State.ROLLED_BACK
                && started.getUpdate().getState() != PluginUpdateStatus.State.ROLLED_BACK) {
            throw SkepException.state(
                    "PLUGIN_ROLLED_BACK",
                    "the update to " + target() + " was rolled back: "
                            + plugin.getUpdate().getError() + "; " + summary
                            + (problems.isEmpty() ? "" : "; " + problems),
                    "\"node logs NODE\" shows the stack trace; for a slow start, raise --start-timeout");
        }
        if (!problems.isEmpty()) {
            throw SkepException.state(
                    "PLUGIN_INCOMPLETE", summary + "; " + problems, "the nodes keep retrying: " + seeStatus());
        }
        return summary;
    }

    private static String problems(Snapshot snapshot) {
        return snapshot.statuses().stream()
                .filter(status -> status.state() == State.FAILED || status.state() == State.PENDING)
                .map(status -> status.hostname() + ": " + status.problem())
                .collect(Collectors.joining("; "));
    }

    /** A component may wait for a role on some nodes, but some node must be able to run all components. */
    private void warnAboutWaitingComponents(Snapshot last) {
        last.nodes().stream()
                .flatMap(node -> PluginVersions.report(last.plugin(), node).stream())
                .min(Comparator.comparingInt(HostPlugin::getWaitingComponents))
                .filter(report -> report.getWaitingComponents() > 0)
                .ifPresent(report -> session.err()
                        .println("WARNING! No node has started all components: " + report.getWaitingReason()));
    }

    private void warnAboutRemovedDrivers(Drivers before, Snapshot last) {
        Drivers after = DriverUsers.reported(
                started,
                last.statuses().stream()
                        .filter(status -> status.state() == State.RUNNING)
                        .map(PluginNodeStatus::node)
                        .toList());
        Drivers removed = new Drivers(
                before.volume().stream()
                        .filter(name -> !after.volume().contains(name))
                        .toList(),
                before.network().stream()
                        .filter(name -> !after.network().contains(name))
                        .toList());
        new DriverUsers(control)
                .describe(removed)
                .forEach(line -> session.err()
                        .println("WARNING! " + target() + " lacks a driver. " + line + " \"plugin rollback "
                                + started.getName() + "\" restores the driver."));
    }

    private PluginVersion targetVersion() {
        return PluginVersions.isUpdating(started) ? started.getUpdate().getTarget() : PluginVersions.current(started);
    }

    private String target() {
        return started.getName() + " " + targetVersion().getVersion();
    }

    private String seeStatus() {
        return "see \"plugin ps " + started.getName() + "\"";
    }
}
