package org.skep.overview;

import java.time.Instant;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.control.Control;
import org.skep.control.SwarmLifecycle;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.overview.snapshot.ClusterSnapshot;
import org.skep.overview.snapshot.SnapshotBuilder;
import picocli.CommandLine.Command;

/** {@code overview}: shows the data of the dashboard's first page. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("overview")
@Needs(Permission.READ)
@StackScoped
@Command(
        name = "overview",
        description = {"Show problems, nodes, services and sites on one screen", "'watch overview' is the live view."})
public final class OverviewCommand implements ShellCommand {

    private final Control control;
    private final SwarmLifecycle swarm;
    private final PluginPanels panels;

    @Activate
    public OverviewCommand(
            @Reference Control control, @Reference SwarmLifecycle swarm, @Reference PluginPanels panels) {
        this.control = control;
        this.swarm = swarm;
        this.panels = panels;
    }

    @Override
    public Outcome run(Session session) {
        // Fails with the usual error on a node that is not a manager.
        boolean hasQuorum = !control.clusters().managers().getLostQuorum();
        SnapshotBuilder builder = new SnapshotBuilder(control, swarm);
        ClusterSnapshot snapshot =
                hasQuorum ? builder.build(ClusterSnapshot.EMPTY, partial -> {}) : builder.swarmOnly();
        // Sections are not filtered by stack.
        List<SectionJson.Section> sections =
                control.scope().isLimited() ? List.of() : panels.read(new PluginPanels.Location("overview", ""));
        return new OverviewScreen(snapshot, sections, session.screen(), Instant.now()).render();
    }
}
