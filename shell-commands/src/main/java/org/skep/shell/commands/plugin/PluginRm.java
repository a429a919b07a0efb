package org.skep.shell.commands.plugin;

import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.IfExistsOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.command.support.Confirmation;
import org.skep.control.Control;
import org.skep.control.LeaderStub;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.daemon.SwarmBundles;
import org.skep.protocol.Node;
import org.skep.protocol.plugin.SwarmPlugin;
import org.skep.shell.commands.ObjectLookup;
import org.skep.shell.commands.completion.PluginNames;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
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

    @Option(
            names = {"-f", "--force"},
            description = "Do not prompt for confirmation")
    private boolean force;

    @Mixin
    private IfExistsOption ifExists = new IfExistsOption();

    private final Control control;
    private final SwarmBundles bundles;

    @Activate
    public PluginRm(@Reference Control control, @Reference SwarmBundles bundles) {
        this.control = control;
        this.bundles = bundles;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        List<Node> nodes = control.nodes().list();
        ObjectLookup<SwarmPlugin> lookup = new ObjectLookup<>(control.plugins()::get, SwarmPlugin::getName);
        List<String> selected = ifExists.select(references, reference -> lookup.exists(reference, session));
        List<SwarmPlugin> removed =
                selected.stream().flatMap(reference -> find(reference).stream()).toList();
        requireNoDependents(removed);
        List<String> warnings = removed.stream()
                .flatMap(plugin -> new DriverUsers(control).describe(DriverUsers.reported(plugin, nodes)).stream())
                .toList();
        if (force || !session.atPrompt()) {
            warnings.forEach(warning -> session.err().println("WARNING! " + warning));
        } else if (!warnings.isEmpty()) {
            new Confirmation(session).requireAtPrompt(String.join("\n", warnings));
        }
        return Outcome.each(selected, reference -> {
            control.leader().call(leader -> leader.removePlugin(LeaderStub.reference(reference)));
            return Outcome.text(reference);
        });
    }

    private void requireNoDependents(List<SwarmPlugin> removed) {
        List<SwarmPlugin> remaining = control.plugins().list().stream()
                .filter(plugin -> removed.stream().map(SwarmPlugin::getId).noneMatch(plugin.getId()::equals))
                .toList();
        for (SwarmPlugin plugin : removed) {
            List<String> dependents = new PluginDependencies(remaining, bundles).requiredBy(plugin);
            if (!dependents.isEmpty()) {
                throw SkepException.state(
                        "BUNDLE_NEEDED",
                        "cannot remove plugin " + plugin.getName() + ": it is needed by "
                                + String.join(", ", dependents),
                        "remove the plugins together");
            }
        }
    }

    /** The removal reports an invalid reference. */
    private Optional<SwarmPlugin> find(String reference) {
        try {
            return Optional.of(control.plugins().get(reference));
        } catch (SkepException e) {
            if (e.code().equals(ErrorCodes.NOT_FOUND) || e.code().equals("AMBIGUOUS")) {
                return Optional.empty();
            }
            throw e;
        }
    }
}
