package org.skep.ingress.traffic;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.skep.api.swarm.NodeInfo;
import org.skep.api.swarm.NodeQueries;
import org.skep.api.swarm.SwarmView;
import org.skep.ingress.route.ProxySettings;

/**
 * The recent requests of all nodes.
 *
 * @param responses the counts of the nodes that responded
 * @param errors why the counts of the other nodes are missing
 */
public record SwarmTraffic(List<TrafficQuery.Response> responses, List<String> errors) {

    /** @param rate the requests per second */
    public record Sum(double rate, Counts counts) {}

    public static SwarmTraffic collect(NodeQueries queries, SwarmView view, Duration window)
            throws InterruptedException {
        NodeQueries.Responses<TrafficQuery.Response> result =
                queries.send(TrafficQuery.QUERY, new TrafficQuery.Arguments(window), proxyNodes(view));
        return new SwarmTraffic(
                List.copyOf(result.values().values()),
                result.errors().values().stream().sorted().toList());
    }

    /** Returns the nodes that run the proxy and are not down. */
    public static List<NodeInfo> proxyNodes(SwarmView view) {
        return ProxySettings.of(view).stream()
                .flatMap(settings -> view.nodes().stream().filter(node -> !node.down() && settings.selects(node.id())))
                .toList();
    }

    /** Returns the addresses of the routes that had requests. */
    public Stream<String> addresses() {
        return responses.stream().flatMap(response -> response.routes().keySet().stream());
    }

    /** Adds up some routes. The rate is NaN if no node has responded. */
    public Sum of(Collection<String> routes) {
        Counter counter = new Counter();
        double rate = responses.isEmpty() ? Double.NaN : 0;
        for (TrafficQuery.Response response : responses) {
            for (String route : routes) {
                Counts counts = response.routes().get(route);
                if (counts != null) {
                    counter.add(counts);
                    rate += 1000.0 * counts.requests() / response.window().toMillis();
                }
            }
        }
        return new Sum(rate, counter.counts());
    }
}
