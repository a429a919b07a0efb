package org.skep.shell.commands.plugin;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.command.support.Confirmation;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.extension.PurgePluginRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code plugin purge}: deletes the resources and settings of a plug-in that has been removed. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("plugin purge")
@Needs(Permission.MANAGE_PLUGINS)
@Command(name = "purge", description = "Delete the data and settings of a removed plugin")
public final class PluginPurge implements ShellCommand {

    @Recorded
    @Parameters(paramLabel = "BUNDLE", description = "Symbolic name of the plugin's bundle")
    private String bundle;

    @Option(
            names = {"-f", "--force"},
            description = "Do not prompt for confirmation")
    private boolean force;

    private final Control control;

    @Activate
    public PluginPurge(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        if (!force) {
            new Confirmation(session)
                    .requireAtPrompt("This will delete all data and settings of plugin " + bundle + ".");
        }
        control.leader()
                .call(leader -> leader.purgePlugin(
                        PurgePluginRequest.newBuilder().setPlugin(bundle).build()));
        return Outcome.text(bundle);
    }
}
