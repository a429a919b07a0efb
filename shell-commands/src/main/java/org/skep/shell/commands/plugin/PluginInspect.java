package org.skep.shell.commands.plugin;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.command.support.FormatOption;
import org.skep.command.support.listing.TableText;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.daemon.SwarmBundles;
import org.skep.protocol.Times;
import org.skep.protocol.plugin.PluginState;
import org.skep.protocol.plugin.SwarmPlugin;
import org.skep.shell.commands.completion.PluginNames;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code plugin inspect}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("plugin inspect")
@Needs(Permission.READ)
@Command(name = "inspect", description = "Display detailed information on one or more plugins")
public final class PluginInspect implements ShellCommand {

    @Parameters(
            arity = "1..*",
            paramLabel = "PLUGIN",
            description = "Plugin names or IDs",
            completionCandidates = PluginNames.class)
    private List<String> references;

    @Mixin
    private FormatOption format = new FormatOption();

    private final Control control;
    private final SwarmBundles bundles;

    @Activate
    public PluginInspect(@Reference Control control, @Reference SwarmBundles bundles) {
        this.control = control;
        this.bundles = bundles;
    }

    @Override
    public Outcome run(Session session) {
        return format.print(references, this::inspect);
    }

    private Map<String, Object> inspect(String reference) {
        try {
            return tree(control.plugins().get(reference));
        } catch (SkepException e) {
            if (!e.code().equals(ErrorCodes.NOT_FOUND)) {
                throw e;
            }
            return control.plugins().states().stream()
                    .filter(plugin -> plugin.getName().equals(reference))
                    .findFirst()
                    .map(PluginInspect::tree)
                    .orElseThrow(() -> e);
        }
    }

    private static Map<String, Object> tree(PluginState builtIn) {
        Map<String, Object> tree = new LinkedHashMap<>();
        tree.put("Name", builtIn.getName());
        tree.put("Version", builtIn.getVersion());
        tree.put("Description", builtIn.getDescription());
        tree.put("Bundle", builtIn.getBundle());
        tree.put("State", TableText.capitalize(builtIn.getState().name()));
        tree.put("UsedBy", builtIn.getUsersList());
        return tree;
    }

    private Map<String, Object> tree(SwarmPlugin plugin) {
        Map<String, Object> tree = new LinkedHashMap<>();
        tree.put("ID", plugin.getId());
        tree.put("Name", plugin.getName());
        tree.put("Version", plugin.getVersion());
        tree.put("Description", plugin.getDescription());
        tree.put("Bundle", plugin.getBundle());
        tree.put("Digest", "sha256:" + plugin.getFile().getDigest());
        tree.put("Size", plugin.getFile().getSize());
        tree.put("CreatedAt", Times.instant(plugin.getCreatedAt()).toString());
        tree.put("UpdatedAt", Times.instant(plugin.getUpdatedAt()).toString());
        SwarmBundles.Drivers drivers =
                DriverUsers.reported(plugin, control.nodes().list());
        PluginDependencies dependencies =
                new PluginDependencies(control.plugins().list(), bundles);
        tree.put("VolumeDrivers", drivers.volume());
        tree.put("NetworkDrivers", drivers.network());
        tree.put("Requires", dependencies.requires(plugin));
        tree.put("RequiredBy", dependencies.requiredBy(plugin));
        tree.put("Services", new DriverUsers(control).services(drivers));
        if (plugin.hasPrevious()) {
            tree.put("PreviousVersion", plugin.getPrevious().getVersion());
        }
        if (plugin.hasUpdate()) {
            Map<String, Object> update = new LinkedHashMap<>();
            update.put("State", plugin.getUpdate().getState().name().toLowerCase(Locale.ROOT));
            update.put("Version", plugin.getUpdate().getTarget().getVersion());
            update.put("Message", plugin.getUpdate().getError());
            tree.put("UpdateStatus", update);
        }
        tree.put(
                "Nodes",
                PluginNodeStatus.of(plugin, control.nodes().list()).stream()
                        .map(PluginInspect::tree)
                        .toList());
        return tree;
    }

    private static Map<String, Object> tree(PluginNodeStatus status) {
        Map<String, Object> tree = new LinkedHashMap<>();
        tree.put("ID", status.node().getId());
        tree.put("Hostname", status.hostname());
        tree.put("State", TableText.capitalize(status.state().name()));
        tree.put("Error", status.problem());
        return tree;
    }
}
