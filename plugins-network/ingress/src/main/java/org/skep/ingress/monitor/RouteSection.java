package org.skep.ingress.monitor;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.monitor.Cell;
import org.skep.api.monitor.Chart;
import org.skep.api.monitor.DashboardSection;
import org.skep.api.monitor.History;
import org.skep.api.monitor.Panel;
import org.skep.api.monitor.SeriesKey;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.ingress.route.TargetProbe;
import org.skep.ingress.status.RouteStatus;
import org.skep.ingress.status.TrafficHistory;
import org.skep.ingress.text.Texts;

/** The routes and their traffic in the dashboard. */
@Component
public final class RouteSection implements DashboardSection {

    private static final List<String> SUMMARY = List.of("Route", "Status", "Requests", "Errors", "95th percentile");

    private final Swarm swarm;
    private final TargetProbe probe;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile History history;

    private record Entry(RouteStatus route, TrafficHistory.Current traffic) {

        boolean isFailing() {
            return traffic.failingSince().isPresent();
        }
    }

    @Activate
    public RouteSection(@Reference Swarm swarm, @Reference TargetProbe probe) {
        this.swarm = swarm;
        this.probe = probe;
    }

    @Override
    public String title() {
        return "Routes";
    }

    @Override
    public Set<Page> pages() {
        return Set.of(Page.OWN, Page.OVERVIEW, Page.SERVICE, Page.STACK);
    }

    @Override
    public int order() {
        return 20;
    }

    @Override
    public Content content(Page page, String subject) {
        return swarm.findLocalView().map(view -> content(page, subject, view)).orElse(Content.EMPTY);
    }

    private Content content(Page page, String subject, SwarmView view) {
        // A probe of a lost host is slow, and the overview must stay fast during an incident.
        TargetProbe targets = page == Page.OWN ? probe : bindings -> Set.of();
        List<Entry> entries = RouteStatus.all(view, targets).stream()
                .filter(route -> subject.isEmpty() || subject.equals(subjectOf(route, page, view)))
                .map(route -> new Entry(route, traffic(route)))
                .sorted(Comparator.comparing(Entry::traffic, TrafficHistory.Current.ORDER))
                .toList();
        List<String> columns = new ArrayList<>(SUMMARY);
        if (page != Page.SERVICE) {
            columns.addAll(List.of("Service", page == Page.OWN ? "TLS" : "Last deploy"));
        }
        // The list of all routes has no room for this column.
        if (page == Page.OWN && !subject.isEmpty()) {
            columns.add("Target");
        }

        List<Row> rows = entries.stream()
                .map(entry -> row(entry, view, columns.size(), page))
                .toList();
        List<Chart> charts = subject.isEmpty() || entries.isEmpty() || page == Page.STACK
                ? List.of()
                : charts(page, entries.get(0).route(), view);
        return new Content(columns, rows, charts, problem(entries));
    }

    private TrafficHistory.Current traffic(RouteStatus route) {
        History recorded = history;
        return recorded == null
                ? new TrafficHistory.Current(Double.NaN, Double.NaN, Double.NaN, Optional.empty())
                : TrafficHistory.ofRoute(route.address()).current(recorded);
    }

    private static String problem(List<Entry> entries) {
        List<Entry> failing = entries.stream().filter(Entry::isFailing).toList();
        return switch (failing.size()) {
            case 0 -> "";
            case 1 -> failing.get(0).route().address() + " is failing";
            default -> failing.size() + " routes are failing";
        };
    }

    private static Row row(Entry entry, SwarmView view, int columns, Page page) {
        RouteStatus route = entry.route();
        TrafficHistory series = TrafficHistory.ofRoute(route.address());
        List<Cell> cells = List.of(
                Cell.link(route.address(), "pages", "routes", route.address()),
                status(entry),
                trend(series.requests(), entry.traffic().rate()),
                trend(series.errors(), entry.traffic().errorPercent()),
                trend(series.latency(), entry.traffic().p95Seconds()),
                Cell.service(route.service()),
                page == Page.OWN ? Cell.of(route.tls()) : lastDeploy(route, view),
                Cell.of(route.target()));
        Panel.Action action = route.status().equals(RouteStatus.MAINTENANCE)
                ? new Panel.Action("End maintenance", List.of("route", "maintenance", "--off", route.address()))
                : new Panel.Action("Maintenance", List.of("route", "maintenance", route.address()));
        // The dashboard must not lock out its own user, and an ignored route has no target.
        boolean hasAction = page != Page.OVERVIEW
                && !route.service().isEmpty()
                && !route.target().isEmpty();
        return new Row(cells.subList(0, columns), hasAction ? List.of(action) : List.of());
    }

    private static Cell lastDeploy(RouteStatus route, SwarmView view) {
        return view.service(route.service())
                .flatMap(service -> service.revisions().stream().findFirst())
                .map(revision -> Cell.link(Texts.time(revision.createdAt()), "services", route.service(), "history"))
                .orElse(Cell.of(""));
    }

    private static Cell trend(SeriesKey key, double value) {
        return Cell.trend(key.unit().format(value), key);
    }

    private static Cell status(Entry entry) {
        String status = entry.route().status();
        if (status.equals(RouteStatus.MAINTENANCE)) {
            return Cell.state(status, Cell.State.IDLE);
        }
        boolean ready = status.equals(RouteStatus.READY);
        return entry.traffic()
                .failingSince()
                .map(since ->
                        Cell.state("Failing since " + Texts.time(since) + (ready ? "" : ": " + status), Cell.State.BAD))
                .orElse(Cell.state(status, ready ? Cell.State.GOOD : Cell.State.BAD));
    }

    private static String subjectOf(RouteStatus route, Page page, SwarmView view) {
        return switch (page) {
            case SERVICE -> route.service();
            case STACK ->
                view.service(route.service())
                        .flatMap(service -> service.definition().stack())
                        .orElse("");
            default -> route.address();
        };
    }

    private static List<Chart> charts(Page page, RouteStatus route, SwarmView view) {
        TrafficHistory series = page == Page.SERVICE
                ? new TrafficHistory(SeriesKey.SERVICE, route.service())
                : TrafficHistory.ofRoute(route.address());
        List<Chart.Marker> deploys = view.service(route.service()).stream()
                .flatMap(service -> service.revisions().stream())
                .map(Chart.Marker::of)
                .toList();
        return List.of(
                new Chart("Requests", series.requests(), deploys),
                new Chart("Errors", series.errors(), deploys),
                new Chart("Latency, 95th percentile", series.latency(), deploys));
    }
}
