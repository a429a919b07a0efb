package org.skep.shell.commands.plugin;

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
import org.skep.protocol.plugin.PluginVersion;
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
        PluginVersion target =
                PluginVersions.isUpdating(plugin) ? PluginVersions.current(plugin) : plugin.getPrevious();
        // The managers still have the jar.
        SwarmPlugin request =
                waitOptions.withStartTimeout(PluginVersions.with(PluginVersions.withoutHistory(plugin), target));
        return waitOptions.apply(control, session, () -> control.leader().call(leader -> leader.updatePlugin(request)));
    }
}
