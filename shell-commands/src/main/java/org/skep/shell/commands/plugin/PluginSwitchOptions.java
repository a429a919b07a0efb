package org.skep.shell.commands.plugin;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.api.command.DetachOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.TimeoutOption;
import org.skep.command.support.progress.WaitLoop;
import org.skep.control.Control;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.PluginVersions;
import org.skep.protocol.placement.StockEngine;
import org.skep.protocol.plugin.EnablePluginsRequest;
import org.skep.protocol.plugin.HostPlugin;
import org.skep.protocol.plugin.PluginState;
import org.skep.protocol.plugin.SwarmPlugin;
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

    Outcome apply(Control control, boolean enabled) throws InterruptedException {
        EnablePluginsRequest request = EnablePluginsRequest.newBuilder()
                .addAllReferences(references)
                .setEnabled(enabled)
                .build();
        List<PluginState> plugins =
                control.leader().call(leader -> leader.enablePlugins(request)).getPluginsList();
        if (!detach.isSet()) {
            List<Delay> delays = WaitLoop.every(POLL_INTERVAL, () -> delays(control, plugins, enabled))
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
        return Outcome.text(plugins.stream().map(PluginState::getName).toArray(String[]::new));
    }

    /** Skips the nodes that are down, which apply the change when they reconnect. */
    private static List<Delay> delays(Control control, List<PluginState> plugins, boolean enabled) {
        List<SwarmPlugin> installed = control.plugins().list();
        return control.nodes().list().stream()
                .filter(node -> node.getStatus().getState() != NodeStatus.State.DOWN && node.hasDescription())
                .filter(node -> !StockEngine.runsOn(node))
                .flatMap(node -> plugins.stream().flatMap(plugin -> findError(plugin, installed, node, enabled).stream()
                        .map(error -> new Delay(plugin.getName(), Names.of(node), error))))
                .toList();
    }

    private static Optional<String> findError(
            PluginState plugin, List<SwarmPlugin> installed, Node node, boolean enabled) {
        Optional<String> disabled =
                PluginVersions.disabledReport(plugin.getBundle(), node).map(HostPlugin::getProblem);
        if (!enabled) {
            return disabled.isEmpty() ? Optional.of("") : disabled.filter(error -> !error.isEmpty());
        }
        return disabled.or(() -> installed.stream()
                .filter(each -> each.getId().equals(plugin.getId()))
                .findFirst()
                .flatMap(each -> PluginVersions.problem(each, node)));
    }
}
