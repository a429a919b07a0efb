package org.skep.ingress.command;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.Column;
import org.skep.api.command.CommandName;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Requires;
import org.skep.api.command.Role;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.api.monitor.History;
import org.skep.api.monitor.SeriesKey;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.api.text.Durations;
import org.skep.ingress.route.LimitedRoutes;
import org.skep.ingress.route.Site;
import org.skep.ingress.status.TrafficHistory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code route top}: draws the traffic of the routes, and names the failing routes and their last deploys. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("route top")
@Requires(Role.VIEWER)
@StackScoped
@Command(
        name = "top",
        description = {"Display the recent traffic of HTTP routes", "Failing routes come first."})
public final class RouteTop implements ShellCommand {

    private static final int WIDTH = 12;
    private static final long REFRESH_MILLIS = 2_000;

    @Recorded
    @Option(
            names = "--range",
            paramLabel = "DURATION",
            description = "Time that the sparklines cover, up to 24h (default 10m)")
    private String range = "10m";

    @Option(names = "--no-stream", description = "Print one result, as without a terminal")
    private boolean noStream;

    @Mixin
    private ListOptions options = new ListOptions();

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile History history;

    private final Swarm swarm;

    private record Row(Site.Binding binding, TrafficHistory series, TrafficHistory.Current current) {}

    @Activate
    public RouteTop(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public Outcome run(Session session) {
        Duration length = History.parseRange(range);
        Outcome first = table(length);
        if (noStream || session.screen().isEmpty()) {
            return first;
        }
        AtomicBoolean started = new AtomicBoolean();
        return Outcome.live(() -> {
            Thread.sleep(started.getAndSet(true) ? REFRESH_MILLIS : 0);
            return Optional.of(table(length));
        });
    }

    /** Reads only this manager's data, so the table also works without a leader. */
    private Outcome table(Duration length) {
        SwarmView view = swarm.localView();
        History recorded = History.require(history);
        Instant now = swarm.now();
        List<Row> rows = Site.stored(view).stream()
                .flatMap(site -> site.bindings().stream())
                .filter(binding -> LimitedRoutes.isVisible(binding, view))
                .map(binding -> {
                    TrafficHistory series =
                            TrafficHistory.ofRoute(binding.route().address());
                    return new Row(binding, series, series.current(recorded));
                })
                .sorted(Comparator.comparing(Row::current, TrafficHistory.Current.ORDER))
                .toList();
        BiFunction<SeriesKey, Double, String> trend = (key, value) ->
                recorded.read(key, length).sparkline(WIDTH) + " " + key.unit().format(value);
        List<Column<Row>> columns = List.of(
                Column.of("ROUTE", "Route", row -> row.series().subject()),
                Column.of(
                        "REQUESTS",
                        "Requests",
                        row -> trend.apply(
                                row.series().requests(), row.current().rate())),
                Column.of(
                        "ERRORS",
                        "Errors",
                        row -> trend.apply(row.series().errors(), row.current().errorPercent())),
                Column.of(
                        "P95",
                        "P95",
                        row -> trend.apply(row.series().latency(), row.current().p95Seconds())),
                Column.of(
                        "FAILING SINCE",
                        "FailingSince",
                        row -> row.current()
                                .failingSince()
                                .map(time -> Durations.ago(time, now))
                                .orElse("")),
                Column.of("LAST DEPLOY", "LastDeploy", row -> lastDeploy(row.binding(), view, now)));
        return Outcome.table(columns, rows, options);
    }

    private static String lastDeploy(Site.Binding binding, SwarmView view, Instant now) {
        return view.service(binding.serviceId())
                .flatMap(service -> service.revisions().stream().findFirst())
                .map(revision -> Durations.ago(revision.createdAt(), now) + ": " + binding.serviceName() + " revision "
                        + revision.number())
                .orElse("");
    }
}
