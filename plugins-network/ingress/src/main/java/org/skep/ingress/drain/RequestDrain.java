package org.skep.ingress.drain;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.skep.api.swarm.ResourceType;

/**
 * Decides when nodes stop routed tasks. The resource exists only while the swarm has a route.
 *
 * @param gracePeriods by service ID, for the services that do not use the default
 * @param idleTasks the IDs of stopping tasks that no proxy uses
 */
public record RequestDrain(Map<String, Duration> gracePeriods, List<String> idleTasks) {

    public static final ResourceType<RequestDrain> TYPE =
            ResourceType.of("request-drain", RequestDrain.class).deliveredToNodes();

    static final String NAME = "tasks";
    static final Duration DEFAULT_GRACE_PERIOD = Duration.ofSeconds(30);

    public RequestDrain {
        gracePeriods = Map.copyOf(gracePeriods);
        idleTasks = List.copyOf(idleTasks);
    }

    /** Returns how long the stop of a routed task may wait. */
    public Duration limit(String serviceId, String taskId) {
        return idleTasks.contains(taskId) ? Duration.ZERO : gracePeriods.getOrDefault(serviceId, DEFAULT_GRACE_PERIOD);
    }
}
