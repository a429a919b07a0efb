package org.skep.shell.commands.plugin;

import java.util.List;
import java.util.Map;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.daemon.MavenRepository;
import org.skep.daemon.SwarmBundles;
import org.skep.protocol.PluginVersions;
import org.skep.protocol.plugin.SwarmPlugin;
import org.skep.shell.commands.completion.PluginNames;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code plugin update}: installs another version of a plug-in on all nodes. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName({"plugin update", "plugin upgrade"})
@Needs(Permission.MANAGE_PLUGINS)
@Command(name = "update", description = "Update a plugin on one node and then on all nodes, or roll back if it fails")
public final class PluginUpdate implements ShellCommand {

    @Parameters(
            index = "0",
            paramLabel = "PLUGIN",
            description = "Plugin name or ID",
            completionCandidates = PluginNames.class)
    private String reference;

    @Recorded
    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "FILE|URL|-",
            description = JarSource.HELP + "; further files update other plugins in the same step")
    private List<String> files;

    @Mixin
    private JarSource source = new JarSource();

    @Mixin
    private PluginWaitOptions waitOptions = new PluginWaitOptions();

    private final Control control;
    private final SwarmBundles bundles;
    private final MavenRepository repository;

    @Activate
    public PluginUpdate(
            @Reference Control control, @Reference SwarmBundles bundles, @Reference MavenRepository repository) {
        this.control = control;
        this.bundles = bundles;
        this.repository = repository;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        SwarmPlugin current = control.plugins().get(reference);
        Map<String, byte[]> jars = source.read(files, repository, session);
        List<SwarmBundles.Description> descriptions = PluginInstall.check(jars, control, bundles);
        boolean included =
                descriptions.stream().anyMatch(bundle -> bundle.name().equals(current.getBundle()));
        // Without a jar of the named plug-in, the validation rejects the first jar.
        List<SwarmPlugin> next = descriptions.stream()
                .map(bundle -> PluginInstall.withBundleMetadata(
                        PluginVersions.withoutHistory(included ? findPlugin(bundle.name()) : current).toBuilder(),
                        bundle))
                .map(waitOptions::withStartTimeout)
                .toList();
        return waitOptions.apply(control, session, () -> control.plugins().change(next, List.copyOf(jars.values())));
    }

    private SwarmPlugin findPlugin(String bundle) {
        return control.plugins().list().stream()
                .filter(plugin -> plugin.getBundle().equals(bundle))
                .findFirst()
                .orElseThrow(() -> SkepException.state(
                        ErrorCodes.NOT_FOUND,
                        "cannot update " + bundle + ": it is not a plugin of the swarm",
                        "add it with \"plugin install\" first"));
    }
}
