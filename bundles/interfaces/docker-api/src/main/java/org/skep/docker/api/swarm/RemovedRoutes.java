package org.skep.docker.api.swarm;

import java.util.List;
import java.util.stream.Stream;
import org.skep.protocol.RoutePorts;
import org.skep.protocol.ServiceSpec;

/** Docker's client ignores {@code x-skep}, so its deploy removes the routes that Skep has read from the same file. */
final class RemovedRoutes {
    private RemovedRoutes() {}

    static Stream<String> warnings(ServiceSpec current, ServiceSpec requested) {
        List<String> kept = routes(requested).toList();
        return routes(current)
                .filter(route -> !kept.contains(route))
                .map(route ->
                        "WARNING! The update of " + current.getAnnotations().getName() + " removes the route " + route
                                + ". Docker's client ignores x-skep: use the service label " + RoutePorts.LABEL
                                + ", or \"skep stack deploy\".");
    }

    private static Stream<String> routes(ServiceSpec spec) {
        return Stream.of(spec.getAnnotations()
                        .getLabelsOrDefault(RoutePorts.LABEL, "")
                        .split("\\s+"))
                .filter(route -> !route.isEmpty());
    }
}
