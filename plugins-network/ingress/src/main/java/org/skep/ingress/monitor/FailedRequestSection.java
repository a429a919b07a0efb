package org.skep.ingress.monitor;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.monitor.Cell;
import org.skep.api.monitor.DashboardSection;
import org.skep.api.swarm.NodeInfo;
import org.skep.api.swarm.NodeQueries;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.ingress.status.TrafficHistory;
import org.skep.ingress.text.Texts;
import org.skep.ingress.traffic.LogFilter;
import org.skep.ingress.traffic.LogMerger;
import org.skep.ingress.traffic.Request;
import org.skep.ingress.traffic.SwarmTraffic;

/** Adds the latest failed requests to the page of a route. The title selects the page of {@link RouteSection}. */
@Component
public final class FailedRequestSection implements DashboardSection {

    private static final int MAX_ROWS = 10;
    private static final Duration RANGE = Duration.ofMinutes(15);

    private final Swarm swarm;
    private final NodeQueries queries;

    @Activate
    public FailedRequestSection(@Reference Swarm swarm, @Reference NodeQueries queries) {
        this.swarm = swarm;
        this.queries = queries;
    }

    @Override
    public String title() {
        return "Routes";
    }

    @Override
    public Set<Page> pages() {
        return Set.of(Page.OWN);
    }

    @Override
    public int order() {
        return 21;
    }

    @Override
    public Content content(Page page, String subject) {
        Optional<SwarmView> view = swarm.findLocalView();
        try {
            return view.isEmpty() || subject.isEmpty() ? Content.EMPTY : content(view.get(), subject);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Content.EMPTY;
        }
    }

    private Content content(SwarmView view, String route) throws InterruptedException {
        // Without a match, the nodes would search their logs at each refresh of the page.
        if (SwarmTraffic.collect(queries, view, TrafficHistory.WINDOW)
                        .of(List.of(route))
                        .counts()
                        .errors()
                == 0) {
            return Content.EMPTY;
        }
        List<Row> rows = new ArrayList<>();
        LogFilter filter = new LogFilter(route, swarm.now().minus(RANGE), List.of("5xx", "499"));
        new LogMerger(
                        queries,
                        filter,
                        (node, request) -> rows.add(0, row(request)),
                        warning -> rows.add(new Row(List.of(Cell.of(warning)), List.of())))
                .printTail(
                        SwarmTraffic.proxyNodes(view).stream().map(NodeInfo::id).toList(), MAX_ROWS, swarm.now());
        return new Content(List.of("Failed request", "Status", "Time", "Task", "Reason"), rows, List.of(), "");
    }

    private static Row row(Request request) {
        return new Row(
                List.of(
                        Cell.of(request.method() + " " + request.path()),
                        Cell.state(Integer.toString(request.status()), Cell.State.BAD),
                        Cell.of(Texts.time(Instant.ofEpochMilli(request.time()))),
                        request.task().equals(Request.NONE)
                                ? Cell.of("")
                                : Cell.link(request.task(), "tasks", request.task()),
                        Cell.of(request.reason())),
                List.of());
    }
}
