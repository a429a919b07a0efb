package org.skep.shell.commands.plugin;

import java.util.List;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.PluginVersions;
import org.skep.protocol.plugin.SwarmPlugin;
import org.skep.shell.commands.completion.PluginNames;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code plugin rollback}: updates a plug-in to its previous version, or cancels an update in progress. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("plugin rollback")
@Needs(Permission.MANAGE_PLUGINS)
@Command(name = "rollback", description = "Revert a plugin to its previous version on every node")
public final class PluginRollback implements ShellCommand {

    @Parameters(paramLabel = "PLUGIN", description = "Plugin name or ID", completionCandidates = PluginNames.class)
    private String reference;

    @Mixin
    private PluginWaitOptions waitOptions = new PluginWaitOptions();

    private final Control control;

    @Activate
    public PluginRollback(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        SwarmPlugin plugin = control.plugins().get(reference);
        if (!PluginVersions.isUpdating(plugin) && !plugin.hasPrevious()) {
            throw SkepException.state(
                    "NO_PREVIOUS_VERSION",
                    "cannot roll back plugin " + plugin.getName() + ": the swarm has no version before "
                            + plugin.getVersion(),
                    "install another version with \"plugin update " + plugin.getName() + " FILE\"");
        }
        boolean updating = PluginVersions.isUpdating(plugin);
        // The managers still have the jars.
        List<SwarmPlugin> requests = Stream.concat(
                        Stream.of(plugin),
                        control.plugins().list().stream()
                                .filter(other ->
                                        !other.getId().equals(plugin.getId()) && changedTogether(plugin, other)))
                .map(each -> PluginVersions.with(
                        PluginVersions.withoutHistory(each),
                        updating ? PluginVersions.current(each) : each.getPrevious()))
                .map(waitOptions::withStartTimeout)
                .toList();
        return waitOptions.apply(control, session, () -> control.plugins().change(requests));
    }

    private static boolean changedTogether(SwarmPlugin plugin, SwarmPlugin other) {
        String update = plugin.getPrevious().getReplacedBy();
        return PluginVersions.isUpdating(plugin)
                ? PluginVersions.shareUpdate(plugin, other)
                : !update.isEmpty() && update.equals(other.getPrevious().getReplacedBy());
    }
}
