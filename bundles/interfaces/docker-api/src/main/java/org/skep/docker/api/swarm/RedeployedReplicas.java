package org.skep.docker.api.swarm;

import org.skep.control.Stacks;
import org.skep.protocol.ManagedReplicaCount;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;

/**
 * Prevents {@code docker stack deploy} from resetting a replica count that a plug-in has chosen. That command sends an
 * ordinary service update with the count from the file. The only sign of such an update is that a stack's service
 * receives the count that the user last specified.
 */
final class RedeployedReplicas {

    private RedeployedReplicas() {}

    static ServiceSpec keepManagedCount(Service service, ServiceSpec requested) {
        boolean redeployed = requested.getAnnotations().containsLabels(Stacks.LABEL)
                && requested.getReplicated().getReplicas()
                        == service.getManagedReplicas().getDeclared();
        return redeployed ? ManagedReplicaCount.keep(service, requested) : requested;
    }
}
