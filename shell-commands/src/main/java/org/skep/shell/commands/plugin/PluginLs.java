package org.skep.shell.commands.plugin;

import java.util.Comparator;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.Column;
import org.skep.api.command.CommandName;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.command.support.listing.TableText;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.Node;
import org.skep.protocol.plugin.PluginState;
import org.skep.protocol.plugin.SwarmPlugin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code plugin ls}: lists the swarm's plug-ins, with the number of nodes on which each runs. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName({"plugin ls", "plugin list"})
@Needs(Permission.READ)
@Command(name = "ls", description = "List plugins")
public final class PluginLs implements ShellCommand {

    private static final int DESCRIPTION_WIDTH = 40;

    @Mixin
    private ListOptions options = new ListOptions();

    @Option(
            names = {"-a", "--all"},
            description = "Also list the built-in plugins, with the state and the users of each plugin")
    private boolean all;

    private final Control control;

    @Activate
    public PluginLs(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) {
        if (all) {
            return listAll();
        }
        List<Node> nodes = control.nodes().list();
        boolean noTrunc = options.noTrunc();
        List<Column<SwarmPlugin>> columns = List.of(
                Column.of("ID", "ID", plugin -> TableText.shortId(plugin.getId(), noTrunc)),
                Column.of("NAME", "Name", SwarmPlugin::getName),
                Column.of("VERSION", "Version", SwarmPlugin::getVersion),
                Column.of("DESCRIPTION", "Description", plugin -> shorten(plugin.getDescription())),
                Column.of(
                        "NODES",
                        "Nodes",
                        plugin -> PluginNodeStatus.formatRunningCount(PluginNodeStatus.of(plugin, nodes))));
        return Outcome.table(columns, control.plugins().list(), options);
    }

    private Outcome listAll() {
        List<Column<PluginState>> columns = List.of(
                Column.of("NAME", "Name", PluginState::getName),
                Column.of("TYPE", "Type", plugin -> plugin.getId().isEmpty() ? "built-in" : "installed"),
                Column.of(
                        "STATE",
                        "State",
                        plugin -> TableText.capitalize(plugin.getState().name())),
                Column.of("DESCRIPTION", "Description", plugin -> shorten(plugin.getDescription())),
                Column.of("USED BY", "UsedBy", plugin -> shorten(String.join(", ", plugin.getUsersList()))),
                Column.hidden("VERSION", "Version", PluginState::getVersion),
                Column.hidden("BUNDLE", "Bundle", PluginState::getBundle));
        return Outcome.table(
                columns,
                control.plugins().states().stream()
                        .sorted(Comparator.comparing(PluginState::getName))
                        .toList(),
                options);
    }

    private String shorten(String text) {
        return options.noTrunc() ? text : TableText.truncate(text, DESCRIPTION_WIDTH);
    }
}
