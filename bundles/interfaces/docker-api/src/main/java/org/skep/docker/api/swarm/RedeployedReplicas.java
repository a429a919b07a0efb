package org.skep.docker.api.swarm;

import org.skep.control.Stacks;
import org.skep.docker.json.JsonValue;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.rules.ManagedReplicaCount;

/**
 * Prevents {@code docker stack deploy} from resetting a replica count that a plug-in has chosen. That command sends an
 * ordinary service update with the count that the user last specified. Unlike {@code docker service scale}, which sends
 * back an inspected specification, the command omits the field {@code Runtime}.
 */
final class RedeployedReplicas {

    private RedeployedReplicas() {}

    static ServiceSpec keepManagedCount(Service service, ServiceSpec requested, JsonValue json) {
        boolean redeployed = json.at("TaskTemplate.Runtime").isEmpty()
                && requested.getAnnotations().containsLabels(Stacks.LABEL)
                && requested.getReplicated().getReplicas()
                        == service.getManagedReplicas().getDeclared();
        return redeployed ? ManagedReplicaCount.keep(service, requested) : requested;
    }
}
