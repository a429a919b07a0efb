package org.skep.shell.commands.plugin;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.control.Control;
import org.skep.control.LeaderStub;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.shell.commands.completion.PluginNames;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code plugin rm}: uninstalls plug-ins from all nodes. Running tasks are not affected. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName({"plugin rm", "plugin remove"})
@Needs(Permission.MANAGE_PLUGINS)
@Command(name = "rm", description = "Remove one or more plugins from every node")
public final class PluginRm implements ShellCommand {

    @Parameters(
            arity = "1..*",
            paramLabel = "PLUGIN",
            description = "Plugin names or IDs",
            completionCandidates = PluginNames.class)
    private List<String> references;

    private final Control control;

    @Activate
    public PluginRm(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) {
        return Outcome.each(references, reference -> {
            control.leader().call(leader -> leader.removePlugin(LeaderStub.reference(reference)));
            return Outcome.text(reference);
        });
    }
}
