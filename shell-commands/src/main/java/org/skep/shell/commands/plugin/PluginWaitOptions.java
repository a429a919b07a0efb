package org.skep.shell.commands.plugin;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.skep.api.command.DetachOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.TimeoutConverter;
import org.skep.control.Control;
import org.skep.protocol.Node;
import org.skep.protocol.Times;
import org.skep.protocol.plugin.SwarmPlugin;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Mixin for the commands that start a version of a plugin, and wait until the version runs on all nodes. */
public final class PluginWaitOptions {

    @Mixin
    private DetachOption detach = new DetachOption();

    @Recorded
    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            description = "Maximum time to wait (default: until the nodes have reported or timed out)",
            converter = TimeoutConverter.class)
    private Duration timeout;

    @Recorded
    @Option(
            names = "--start-timeout",
            paramLabel = "DURATION",
            description = "Maximum time for the plugin's start on each node (default: the plugin's last value, or 30s)",
            converter = TimeoutConverter.class)
    private Duration startTimeout;

    SwarmPlugin withStartTimeout(SwarmPlugin plugin) {
        return startTimeout == null
                ? plugin
                : plugin.toBuilder()
                        .setStartTimeout(Times.duration(startTimeout))
                        .build();
    }

    /** @param change stores the change, and returns the plug-ins as the leader has stored them */
    Outcome apply(Control control, Session session, Supplier<List<SwarmPlugin>> change) throws InterruptedException {
        List<Node> nodesBefore = control.nodes().list();
        List<Outcome> outcomes = new ArrayList<>();
        for (SwarmPlugin plugin : change.get()) {
            PluginProgress progress = new PluginProgress(control, session, plugin, Optional.ofNullable(timeout));
            outcomes.add(detach.isSet() ? progress.detach() : progress.await(nodesBefore));
        }
        return outcomes.size() == 1 ? outcomes.get(0) : new Outcome.Several(outcomes, List.of());
    }
}
