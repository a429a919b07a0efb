package org.skep.ingress.monitor;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.skep.api.monitor.History;
import org.skep.api.monitor.SeriesKey;
import org.skep.api.monitor.SeriesSource;
import org.skep.api.swarm.NodeQueries;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.ingress.route.Site;
import org.skep.ingress.status.TrafficHistory;
import org.skep.ingress.traffic.SwarmTraffic;

/** Samples the traffic of routes, and of services with routes. */
@Component
public final class TrafficSeries implements SeriesSource {

    private static final Duration WINDOW = Duration.ofSeconds(10);

    private final Swarm swarm;
    private final NodeQueries queries;
    private final List<History> history;

    /** @param history optional, so that the plug-in {@code history} can be disabled */
    @Activate
    public TrafficSeries(
            @Reference Swarm swarm,
            @Reference NodeQueries queries,
            @Reference(policyOption = ReferencePolicyOption.GREEDY) List<History> history) {
        this.swarm = swarm;
        this.queries = queries;
        this.history = history;
    }

    @Override
    public Map<SeriesKey, Double> sample() throws InterruptedException {
        SwarmView view = swarm.localView();
        SwarmTraffic traffic = SwarmTraffic.collect(queries, view, WINDOW);
        Map<TrafficHistory, List<String>> routes = new HashMap<>();
        Site.stored(view).stream().flatMap(site -> site.bindings().stream()).forEach(binding -> {
            String address = binding.route().address();
            routes.put(TrafficHistory.ofRoute(address), List.of(address));
            if (binding.route().port() != 0) {
                TrafficHistory service = new TrafficHistory(SeriesKey.SERVICE, binding.serviceName());
                routes.computeIfAbsent(service, any -> new ArrayList<>()).add(address);
            }
        });
        Map<SeriesKey, Double> samples = new HashMap<>();
        routes.forEach((series, addresses) -> {
            SwarmTraffic.Sum sum = traffic.of(addresses);
            // A route that has never had a request takes no room in the history.
            if (sum.rate() > 0
                    || history.stream()
                            .anyMatch(recorded -> recorded.keys(series.kind(), series.subject())
                                    .contains(series.requests()))) {
                samples.put(series.requests(), sum.rate());
                samples.put(series.errors(), sum.counts().errorPercent());
                samples.put(series.latency(), sum.counts().p95Seconds());
            }
        });
        return samples;
    }
}
