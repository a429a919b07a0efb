package org.skep.ingress.traffic;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.monitor.Metric;
import org.skep.api.monitor.MetricSource;

/**
 * The counters of this node's proxy. A sum over the nodes would decrease whenever a node restarts or is unreachable.
 */
@Component
public final class TrafficMetrics implements MetricSource {

    private final NodeTraffic traffic;

    @Activate
    public TrafficMetrics(@Reference NodeTraffic traffic) {
        this.traffic = traffic;
    }

    @Override
    public List<Metric> metrics() {
        List<Metric> routes = new ArrayList<>();
        List<Metric> tasks = new ArrayList<>();
        try {
            traffic.uncounted().ifPresent(count -> {
                routes.add(counter(
                        "route_uncounted_requests",
                        "Requests that overload kept from being counted.",
                        Map.of(),
                        count));
                routes.add(counter(
                        "route_unlogged_requests",
                        "Requests that a slow or full disk kept from being logged.",
                        Map.of(),
                        traffic.log().dropped()));
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        traffic.counters().totals().forEach((key, counts) -> {
            if (key.task().equals(Request.NONE)) {
                addCounts(routes, "route_", Map.of("route", key.route()), counts);
                addHistogram(routes, key.route(), counts);
            } else {
                addCounts(tasks, "route_task_", Map.of("route", key.route(), "task", key.task()), counts);
            }
        });
        // The tasks come last, because a scrape takes a limited number of samples.
        routes.addAll(tasks);
        return routes;
    }

    private static void addCounts(List<Metric> metrics, String prefix, Map<String, String> labels, Counts counts) {
        metrics.add(counter(prefix + "requests", "HTTP requests.", labels, counts.requests()));
        for (int i = 0; i < counts.byClass().size(); i++) {
            Map<String, String> withClass = new HashMap<>(labels);
            withClass.put("class", (i + 1) + "xx");
            metrics.add(counter(
                    prefix + "responses",
                    "HTTP responses by status class.",
                    withClass,
                    counts.byClass().get(i)));
        }
        metrics.add(counter(
                prefix + "connection_errors",
                "Failed, broken or timed-out connections to tasks.",
                labels,
                counts.connectionErrors()));
        metrics.add(Metric.counter(
                prefix + "latency_seconds",
                "Sum of the times until tasks responded.",
                labels,
                counts.latencyMillis() / 1000.0));
    }

    private static void addHistogram(List<Metric> metrics, String route, Counts counts) {
        long sum = 0;
        for (int i = 0; i < counts.byLatency().size(); i++) {
            sum += counts.byLatency().get(i);
            String limit =
                    i < Counts.LATENCY_LIMITS.size() ? Double.toString(Counts.LATENCY_LIMITS.get(i) / 1000.0) : "+Inf";
            metrics.add(counter(
                    "route_latency_bucket",
                    "Requests to which a task responded within le seconds.",
                    Map.of("route", route, "le", limit),
                    sum));
        }
    }

    private static Metric counter(String name, String help, Map<String, String> labels, long value) {
        return Metric.counter(name, help, labels, (double) value);
    }
}
