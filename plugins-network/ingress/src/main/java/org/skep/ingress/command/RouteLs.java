package org.skep.ingress.command;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.Column;
import org.skep.api.command.CommandName;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Requires;
import org.skep.api.command.Role;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.ingress.route.NodeProblem;
import org.skep.ingress.route.TargetProbe;
import org.skep.ingress.status.RouteStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code route ls}: lists the HTTP routes. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName({"route ls", "route list"})
@Requires(Role.VIEWER)
@Command(name = "ls", description = "List HTTP routes")
public final class RouteLs implements ShellCommand {

    private static final List<Column<RouteStatus>> COLUMNS = List.of(
            Column.of("ROUTE", "Route", RouteStatus::address),
            Column.of("SERVICE", "Service", RouteStatus::service),
            Column.of("TARGET", "Target", RouteStatus::target),
            Column.of("TLS", "TLS", RouteStatus::tls),
            Column.of("STATUS", "Status", RouteStatus::status));

    @Mixin
    private ListOptions options = new ListOptions();

    private final Swarm swarm;
    private final TargetProbe probe;

    @Activate
    public RouteLs(@Reference Swarm swarm, @Reference TargetProbe probe) {
        this.swarm = swarm;
        this.probe = probe;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        SwarmView view = swarm.view();
        NodeProblem.describeAll(view).forEach(line -> session.err().println("Warning: " + line));
        return Outcome.table(COLUMNS, RouteStatus.all(view, probe), options);
    }
}
