package org.skep.shell.commands.plugin;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.api.command.DetachOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.TimeoutOption;
import org.skep.command.support.progress.WaitLoop;
import org.skep.control.Control;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.PluginVersions;
import org.skep.protocol.plugin.EnablePluginsRequest;
import org.skep.protocol.plugin.HostPlugin;
import org.skep.protocol.plugin.PluginState;
import org.skep.protocol.plugin.PluginStateList;
import org.skep.protocol.plugin.SwarmPlugin;
import org.skep.protocol.upgrade.PreviousRelease;
import org.skep.rules.StockEngine;
import org.skep.shell.commands.completion.AllPluginNames;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Mixin for {@code plugin enable} and {@code plugin disable}, which wait until each node has applied the change. */
public final class PluginSwitchOptions {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(2);

    @Parameters(
            arity = "1..*",
            paramLabel = "PLUGIN",
            description = "Names of built-in or installed plugins",
            completionCandidates = AllPluginNames.class)
    private List<String> references;

    @Mixin
    private DetachOption detach = new DetachOption();

    @Mixin
    private TimeoutOption timeout = new TimeoutOption();

    /** Why a node has not applied the change to a plug-in. The error is empty while the node has not tried. */
    private record Delay(String plugin, String node, String error) {

        @Override
        public String toString() {
            return plugin + " on " + node + ": " + (error.isEmpty() ? "the node has not reported the change" : error);
        }
    }

    Outcome apply(Control control, boolean enabled, Session session) throws InterruptedException {
        EnablePluginsRequest request = EnablePluginsRequest.newBuilder()
                .addAllReferences(references)
                .setEnabled(enabled)
                .build();
        PluginStateList change = control.leader().call(leader -> leader.enablePlugins(request));
        change.getPluginsList().stream()
                .filter(before -> enabled && before.getState() != PluginState.State.DISABLED)
                .forEach(before -> session.err()
                        .println("WARNING! Plugin " + before.getName()
                                + " was not disabled, so nothing has changed. To undo \"bundle stop\", run \"bundle start "
                                + before.getBundle() + "\" on that node."));
        if (!detach.isSet()) {
            List<Delay> delays = WaitLoop.every(POLL_INTERVAL, () -> delays(control, change))
                    .timeout(timeout.value().orElse(DEFAULT_TIMEOUT))
                    .detachedMessage("The nodes continue to apply the change.")
                    .until(now -> now.stream().noneMatch(delay -> delay.error().isEmpty()));
            if (!delays.isEmpty()) {
                throw SkepException.state(
                        "PLUGIN_INCOMPLETE",
                        "the change is stored, but not applied: "
                                + delays.stream().map(Delay::toString).collect(Collectors.joining("; ")),
                        "the nodes keep retrying: see \"node logs NODE\"");
            }
        }
        return Outcome.text(
                change.getPluginsList().stream().map(PluginState::getName).toArray(String[]::new));
    }

    /** Skips dockerd, and the nodes that are down or too old, which apply the change when they reconnect. */
    private static List<Delay> delays(Control control, PluginStateList change) {
        List<SwarmPlugin> installed = control.plugins().list();
        return control.nodes().list().stream()
                .filter(node -> node.getStatus().getState() != NodeStatus.State.DOWN
                        && node.hasDescription()
                        && !StockEngine.runsOn(node)
                        && !PreviousRelease.isTooOld(node.getDescription()))
                .flatMap(node -> change.getPluginsList().stream()
                        .flatMap(plugin -> (node.getDescription().getPluginSwitches() < change.getSwitches()
                                        ? Optional.of("")
                                        : findError(plugin, installed, node))
                                .stream().map(error -> new Delay(plugin.getName(), Names.of(node), error))))
                .toList();
    }

    private static Optional<String> findError(PluginState plugin, List<SwarmPlugin> installed, Node node) {
        return PluginVersions.disabledReport(plugin.getBundle(), node)
                .map(HostPlugin::getProblem)
                .or(() -> installed.stream()
                        .filter(each -> each.getId().equals(plugin.getId()))
                        .findFirst()
                        .flatMap(each -> PluginVersions.problem(each, node)))
                .filter(error -> !error.isEmpty());
    }
}
