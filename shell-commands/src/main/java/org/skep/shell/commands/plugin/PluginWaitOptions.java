package org.skep.shell.commands.plugin;

import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.api.command.Outcome;
import org.skep.control.Control;
import org.skep.protocol.plugin.SwarmPlugin;
import org.skep.shell.commands.plugin.PluginNodeStatus.State;
import org.skep.shell.commands.progress.WaitLoop;
import picocli.CommandLine.Option;

/**
 * Mixin for {@code --detach} of the plugin commands. Without the flag, a command waits until the plugin runs on all
 * nodes.
 */
public final class PluginWaitOptions {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    @Option(
            names = {"-d", "--detach"},
            description = "Exit immediately instead of waiting for the nodes")
    private boolean detach;

    /**
     * Waits until every node has reported the plugin's status. Skips nodes that are down; those nodes install the
     * plugin when they reconnect.
     */
    Outcome await(Control control, SwarmPlugin plugin) throws InterruptedException {
        String nameAndVersion = plugin.getName() + " " + plugin.getVersion();
        List<PluginNodeStatus> statuses = WaitLoop.every(
                        POLL_INTERVAL,
                        () -> PluginNodeStatus.of(plugin, control.nodes().list()))
                .timeout(TIMEOUT)
                .until(current -> detach || current.stream().noneMatch(status -> status.state() == State.PENDING));
        if (detach) {
            return Outcome.text(nameAndVersion + " is being installed on " + statuses.size()
                    + (statuses.size() == 1 ? " node" : " nodes"));
        }
        String summary = nameAndVersion + " runs on "
                + PluginNodeStatus.formatRunningCount(statuses).replace("/", " of ") + " nodes";
        if (statuses.stream().allMatch(status -> status.state() == State.RUNNING || status.state() == State.DOWN)) {
            return Outcome.text(summary);
        }
        throw SkepException.state(
                "PLUGIN_INCOMPLETE",
                summary + "; "
                        + statuses.stream()
                                .filter(status -> status.state() == State.FAILED || status.state() == State.PENDING)
                                .map(status -> status.hostname() + ": " + status.problem())
                                .collect(Collectors.joining("; ")),
                "the nodes keep retrying: see \"plugin ps " + plugin.getName() + "\"");
    }
}
