package org.skep.ingress.release;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.monitor.Cell;
import org.skep.api.monitor.DashboardSection;
import org.skep.api.monitor.Unit;
import org.skep.api.swarm.NodeQueries;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.UpdateInfo;
import org.skep.ingress.route.Route;
import org.skep.ingress.traffic.OpenRequests;
import org.skep.ingress.traffic.RequestResult;
import org.skep.ingress.traffic.RevisionTrafficQuery.Period;

/** Shows the requests of an update's new and old tasks side by side. */
@Component
public final class RevisionSection implements DashboardSection {

    private static final List<String> COLUMNS =
            List.of("Tasks", "Requests", "Errors", "Abandoned", "Rejected", "Waiting", "Most errors at");

    /** In percentage points, for a service without {@code --update-max-error-rate}. */
    private static final double DEFAULT_MARGIN = 2;

    private final Swarm swarm;
    private final NodeQueries queries;

    @Activate
    public RevisionSection(@Reference Swarm swarm, @Reference NodeQueries queries) {
        this.swarm = swarm;
        this.queries = queries;
    }

    @Override
    public String title() {
        return "Requests by revision, last minute";
    }

    @Override
    public Set<Page> pages() {
        return Set.of(Page.SERVICE);
    }

    @Override
    public int order() {
        return 10;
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

    private Content content(SwarmView view, String name) throws InterruptedException {
        ServiceInfo service = view.service(name)
                .filter(found -> found.checkedUpdate().isPresent()
                        && found.definition().option(Route.OPTION).isPresent())
                .orElse(null);
        if (service == null) {
            return Content.EMPTY;
        }
        RevisionTraffic traffic = RevisionTraffic.collect(queries, view, List.of(service), swarm.now())
                .get(service.id());
        boolean failing = traffic.findFailure(
                        ReleaseOptions.percent(service.definition(), ReleaseOptions.MAX_ERROR_RATE)
                                .orElse(DEFAULT_MARGIN))
                .isPresent();
        String label =
                service.checkedUpdate().orElseThrow().stage() == UpdateInfo.Stage.ROLLING ? "New tasks" : "Canaries";
        List<Period> totals =
                RequestResult.FAILURES.stream().map(traffic::total).toList();
        List<Row> rows = List.of(
                row(
                        Cell.state(label, failing ? Cell.State.BAD : Cell.State.NONE),
                        totals.get(0).newRequests(),
                        totals.stream().map(Period::newErrors),
                        traffic.newOpen(),
                        traffic.worstPath().orElse("")),
                row(
                        Cell.of("Old tasks"),
                        totals.get(0).oldRequests(),
                        totals.stream().map(Period::oldErrors),
                        traffic.oldOpen(),
                        ""));
        String incomplete = traffic.complete() ? "" : "Some nodes have not reported their requests";
        return new Content(
                COLUMNS, rows, List.of(), failing ? label + " fail more requests than the old tasks" : incomplete);
    }

    private static Row row(Cell label, long requests, Stream<Long> failures, OpenRequests open, String path) {
        List<Cell> cells = new ArrayList<>(List.of(label, Cell.of(Long.toString(requests))));
        failures.forEach(count -> cells.add(Cell.of(Unit.PERCENT.format(100.0 * count / requests))));
        cells.addAll(List.of(Cell.of(Long.toString(open.unfinished())), Cell.of(path)));
        return new Row(cells, List.of());
    }
}
