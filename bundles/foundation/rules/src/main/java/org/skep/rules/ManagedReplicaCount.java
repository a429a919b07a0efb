package org.skep.rules;

import org.skep.protocol.ReplicatedService;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;

/** The rules for a replica count that a plug-in has chosen. */
public final class ManagedReplicaCount {

    private ManagedReplicaCount() {}

    /** Whether a plug-in has scaled the service, and the service has the plug-in's option before and after a change. */
    public static boolean staysManaged(Service service, ServiceSpec next) {
        String label = service.getManagedReplicas().getOptionLabel();
        return service.hasManagedReplicas()
                && next.hasReplicated()
                && service.getSpec().getAnnotations().containsLabels(label)
                && next.getAnnotations().containsLabels(label);
    }

    /**
     * Returns the next specification with the current count, if the count stays managed. A change from or to zero
     * replicas is not affected, so that users can stop and start the service.
     */
    public static ServiceSpec keep(Service service, ServiceSpec next) {
        ReplicatedService current = service.getSpec().getReplicated();
        boolean running = current.getReplicas() > 0 && next.getReplicated().getReplicas() > 0;
        return running && staysManaged(service, next)
                ? next.toBuilder().setReplicated(current).build()
                : next;
    }
}
