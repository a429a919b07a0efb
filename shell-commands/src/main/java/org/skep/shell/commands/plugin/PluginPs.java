package org.skep.shell.commands.plugin;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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
import org.skep.protocol.extension.ControllerStatus;
import org.skep.protocol.extension.ExtensionStatus;
import org.skep.protocol.plugin.PluginUpdateStatus;
import org.skep.protocol.plugin.SwarmPlugin;
import org.skep.protocol.value.ByteSize;
import org.skep.shell.commands.completion.PluginNames;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code plugin ps}: shows the state of a plug-in on each node, and of its controllers on the leader. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("plugin ps")
@Needs(Permission.READ)
@Command(name = "ps", description = "List the status of a plugin on each node")
public final class PluginPs implements ShellCommand {

    private static final List<Column<PluginNodeStatus>> COLUMNS = List.of(
            Column.hidden("ID", "ID", status -> status.node().getId()),
            Column.of("NODE", "Node", PluginNodeStatus::hostname),
            Column.of(
                    "CURRENT STATE",
                    "CurrentState",
                    status -> TableText.capitalize(status.state().name())),
            Column.of("ERROR", "Error", PluginNodeStatus::problem));

    private static final List<Column<ControllerStatus>> CONTROLLER_COLUMNS = List.of(
            Column.of("CONTROLLER", "Controller", ControllerStatus::getName),
            Column.of("CURRENT STATE", "CurrentState", PluginPs::formatState),
            Column.of("FAILURES", "Failures", ControllerStatus::getFailures),
            Column.of("LAST ERROR", "LastError", ControllerStatus::getLastError));

    @Parameters(paramLabel = "PLUGIN", description = "Plugin name or ID", completionCandidates = PluginNames.class)
    private String reference;

    @Mixin
    private ListOptions options = new ListOptions();

    private final Control control;

    @Activate
    public PluginPs(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) {
        ExtensionStatus status = control.plugins().status(reference);
        // A built-in plug-in is part of Skep, so nodes report no status for it.
        Optional<SwarmPlugin> installed = control.plugins().list().stream()
                .filter(plugin -> plugin.getBundle().equals(status.getOwner()))
                .findFirst();
        Optional<Outcome> nodes = installed.map(plugin -> Outcome.table(
                COLUMNS, PluginNodeStatus.of(plugin, control.nodes().list()), options));
        Outcome controllers = Outcome.table(CONTROLLER_COLUMNS, status.getControllersList(), options);
        List<Outcome> parts = new ArrayList<>(List.of(nodes.orElse(controllers)));
        // Scripts expect rows of one type.
        if (options.format().isEmpty() && !options.quiet()) {
            if (nodes.isPresent() && status.getControllersCount() > 0) {
                parts.addAll(List.of(Outcome.text(""), controllers));
            }
            installed
                    .flatMap(plugin -> describe(plugin.getUpdate()))
                    .ifPresent(line -> parts.add(Outcome.text("", line)));
            if (!status.getDisabledName().isEmpty()) {
                parts.add(Outcome.text("", "The plugin is disabled."));
            }
            if (status.getResources() > 0) {
                parts.add(Outcome.text(
                        "",
                        "Resources: " + status.getResources() + " (" + ByteSize.print(status.getResourceBytes())
                                + ")"));
            }
        }
        return parts.size() == 1 ? parts.get(0) : new Outcome.Several(parts, List.of());
    }

    private static Optional<String> describe(PluginUpdateStatus update) {
        String prefix = "Update to " + update.getTarget().getVersion() + ": ";
        return switch (update.getState()) {
            case TRIAL -> Optional.of(prefix + "being tried on one node");
            case UPDATING -> Optional.of(prefix + "in progress on all nodes");
            case ROLLED_BACK -> Optional.of(prefix + "rolled back: " + update.getError());
            case COMPLETED, UNRECOGNIZED -> Optional.empty();
        };
    }

    private static String formatState(ControllerStatus controller) {
        return switch (controller.getState()) {
            case RUNNING -> "Running";
            case BACKING_OFF -> "Backing off";
            case HUNG -> "Hung";
            case UNRECOGNIZED -> "Unknown";
        };
    }
}
