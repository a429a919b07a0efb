package org.skep.ingress.command;

import java.util.List;
import java.util.function.Function;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.SkepException;
import org.skep.api.command.Column;
import org.skep.api.command.ColumnFilter;
import org.skep.api.command.CommandName;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Requires;
import org.skep.api.command.Role;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.api.command.Validatable;
import org.skep.api.monitor.Unit;
import org.skep.api.swarm.NodeQueries;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.ingress.route.LimitedRoutes;
import org.skep.ingress.route.NodeProblem;
import org.skep.ingress.route.RouteTable;
import org.skep.ingress.route.TargetProbe;
import org.skep.ingress.status.RouteStatus;
import org.skep.ingress.status.TrafficHistory;
import org.skep.ingress.traffic.SwarmTraffic;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code route ls}: lists the HTTP routes. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName({"route ls", "route list"})
@Requires(Role.VIEWER)
@StackScoped
@Command(name = "ls", description = "List HTTP routes, with their traffic of the last minute")
public final class RouteLs implements ShellCommand, Validatable {

    @Mixin
    private ListOptions options = new ListOptions();

    @Mixin
    private ColumnFilter filter = new ColumnFilter();

    private final Swarm swarm;
    private final TargetProbe probe;

    private final NodeQueries queries;

    @Activate
    public RouteLs(@Reference Swarm swarm, @Reference TargetProbe probe, @Reference NodeQueries queries) {
        this.swarm = swarm;
        this.probe = probe;
        this.queries = queries;
    }

    @Override
    public void validate() {
        filter.check(columns(route -> null));
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        SwarmView view = swarm.view();
        NodeProblem.describeAll(view).forEach(line -> session.err().println("Warning: " + line));
        RouteTable table = RouteTable.of(view);
        RouteStatus.warnings(view, table, binding -> LimitedRoutes.isVisible(binding, view))
                .forEach(line -> session.err().println("Warning: " + line));
        SwarmTraffic traffic = collect(view);
        traffic.errors().forEach(error -> session.err().println("Warning: requests are not counted: " + error));
        Function<RouteStatus, SwarmTraffic.Sum> sum = route -> traffic.of(List.of(route.address()));
        List<Column<RouteStatus>> columns = columns(sum);
        List<RouteStatus> routes = RouteStatus.all(view, table, probe).stream()
                .filter(route -> !view.scope().isLimited()
                        || view.service(route.service()).isPresent())
                .toList();
        return Outcome.table(columns, filter.apply(columns, routes), options);
    }

    /** The list also works if the traffic cannot be queried. */
    private SwarmTraffic collect(SwarmView view) throws InterruptedException {
        try {
            return SwarmTraffic.collect(queries, view, TrafficHistory.WINDOW);
        } catch (SkepException e) {
            return new SwarmTraffic(List.of(), List.of(e.getMessage()));
        }
    }

    private static List<Column<RouteStatus>> columns(Function<RouteStatus, SwarmTraffic.Sum> sum) {
        return List.of(
                Column.of("ROUTE", "Route", RouteStatus::address),
                Column.of("SERVICE", "Service", RouteStatus::service),
                Column.of("TARGET", "Target", RouteStatus::target),
                Column.of("TLS", "TLS", RouteStatus::tls),
                Column.of(
                        "REQUESTS",
                        "Requests",
                        route -> Unit.PER_SECOND.format(sum.apply(route).rate())),
                Column.of(
                        "ERRORS",
                        "Errors",
                        route -> Unit.PERCENT.format(sum.apply(route).counts().errorPercent())),
                Column.of(
                        "P95",
                        "P95",
                        route -> Unit.SECONDS.format(sum.apply(route).counts().p95Seconds())),
                Column.of("STATUS", "Status", RouteStatus::status));
    }
}
