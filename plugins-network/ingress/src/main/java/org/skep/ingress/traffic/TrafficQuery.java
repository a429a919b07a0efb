package org.skep.ingress.traffic;

import java.time.Duration;
import java.util.Map;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.swarm.NodeQuery;
import org.skep.api.swarm.NodeQueryHandler;

/** Sends this node's recent counts to a manager. */
@Component
public final class TrafficQuery implements NodeQueryHandler<TrafficQuery.Arguments, TrafficQuery.Response> {

    public static final NodeQuery<Arguments, Response> QUERY =
            new NodeQuery<>("traffic", Arguments.class, Response.class);

    private final NodeTraffic traffic;

    /** @param window at most one minute */
    public record Arguments(Duration window) {}

    /**
     * @param window the time that the counts cover
     * @param routes the counts of the routes that had requests
     */
    public record Response(Duration window, Map<String, Counts> routes) {}

    @Activate
    public TrafficQuery(@Reference NodeTraffic traffic) {
        this.traffic = traffic;
    }

    @Override
    public NodeQuery<Arguments, Response> query() {
        return QUERY;
    }

    @Override
    public Response handle(Arguments arguments) {
        return traffic.counters().recent(arguments.window());
    }
}
