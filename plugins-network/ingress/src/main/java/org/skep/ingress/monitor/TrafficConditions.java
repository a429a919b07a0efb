package org.skep.ingress.monitor;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.alert.Condition;
import org.skep.api.alert.ConditionSource;
import org.skep.api.alert.Severity;
import org.skep.api.swarm.NodeQueries;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.ingress.route.Route;
import org.skep.ingress.route.Site;
import org.skep.ingress.status.TrafficHistory;
import org.skep.ingress.traffic.Counts;
import org.skep.ingress.traffic.SwarmTraffic;

/** Reports routes with a high share of errors. */
@Component
public final class TrafficConditions implements ConditionSource {

    /** Longer than the window, so that one burst of errors causes no alert. */
    private static final Duration DELAY = Duration.ofSeconds(90);

    private final Swarm swarm;
    private final NodeQueries queries;
    private volatile List<Condition> previous = List.of();

    @Activate
    public TrafficConditions(@Reference Swarm swarm, @Reference NodeQueries queries) {
        this.swarm = swarm;
        this.queries = queries;
    }

    @Override
    public String name() {
        return "route-traffic";
    }

    @Override
    public List<Condition> conditions() {
        SwarmView view = swarm.localView();
        SwarmTraffic traffic = collect(view);
        List<Condition> conditions = new ArrayList<>();
        Stream<Site> sites = Stream.concat(
                        traffic.addresses(), previous.stream().map(Condition::subject))
                .map(Route::hostOf)
                .distinct()
                .sorted()
                .flatMap(host -> view.get(Site.TYPE, host).stream());
        sites.flatMap(site -> site.bindings().stream()).forEach(binding -> {
            String address = binding.route().address();
            Counts counts = traffic.of(List.of(address)).counts();
            if (TrafficHistory.isFailing((double) counts.requests(), counts.errorPercent())) {
                // A coarse share keeps the stored alert from changing at each poll.
                String share = counts.errorPercent() >= 50 ? "Most" : "More than 5% of the";
                String summary =
                        share + " requests to " + address + " fail; see \"route logs --status 5xx " + address + "\"";
                Optional<String> stack = view.service(binding.serviceId())
                        .flatMap(service -> service.definition().stack());
                conditions.add(new Condition("route-errors", address, stack, Severity.CRITICAL, summary, DELAY));
            } else if (!traffic.errors().isEmpty()) {
                // The node that does not respond may be the only node whose requests fail.
                previous.stream()
                        .filter(condition -> condition.subject().equals(address))
                        .forEach(conditions::add);
            }
        });
        previous = List.copyOf(conditions);
        return conditions;
    }

    /** Fails if the counts are unknown, so that the alerts stay as they are. */
    private SwarmTraffic collect(SwarmView view) {
        try {
            SwarmTraffic traffic = SwarmTraffic.collect(queries, view, TrafficHistory.WINDOW);
            if (traffic.responses().isEmpty() && !traffic.errors().isEmpty()) {
                throw SkepException.state(
                        "NODE_UNREACHABLE",
                        "no node reported its requests: " + traffic.errors().get(0),
                        "");
            }
            return traffic;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SkepException.state(ErrorCodes.INTERRUPTED, "interrupted while counting requests", "");
        }
    }
}
