package org.skep.docker.api.swarm;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import org.skep.control.Stacks;
import org.skep.docker.api.http.ApiCall;
import org.skep.protocol.ServiceSpec;

/**
 * Records which services one file declares. {@code docker stack deploy} lists the stack's services, and then writes each
 * service of its file, all on one connection.
 */
final class StackDeploys {
    private final Map<Object, List<String>> servicesByConnection = new WeakHashMap<>();

    /** Call this for each request that lists services. */
    synchronized void onList(ApiCall call) {
        if (call.query("filters")
                .filter(filters -> filters.contains(Stacks.LABEL))
                .isPresent()) {
            servicesByConnection.put(call.exchange().caller().connection(), new ArrayList<>());
        }
    }

    /** Returns the services that the deploy has written, including this service; empty if the call is not part of a deploy. */
    synchronized List<String> add(ApiCall call, ServiceSpec service) {
        List<String> names = servicesByConnection.get(call.exchange().caller().connection());
        if (names == null || !service.getAnnotations().containsLabels(Stacks.LABEL)) {
            return List.of();
        }
        String name = service.getAnnotations().getName();
        if (!names.contains(name)) {
            names.add(name);
        }
        return List.copyOf(names);
    }
}
