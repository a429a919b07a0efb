package org.skep.command.support.field;

import org.skep.protocol.ServiceSpec;

/** Sets the desired number of tasks of a replicated service or job. */
public final class ReplicaCount {

    private ReplicaCount() {}

    /**
     * For a job, sets the total completions. If the job's concurrency is 0, the concurrency is raised to the same
     * number. A service that {@code compose stop} has stopped keeps its {@code resting} flag only while the service has
     * zero replicas.
     */
    public static void set(ServiceSpec.Builder spec, long replicas) {
        if (!spec.hasReplicatedJob()) {
            boolean stopped = replicas == 0 && spec.getReplicated().getResting();
            spec.getReplicatedBuilder().setReplicas(replicas).setResting(stopped);
            return;
        }
        spec.getReplicatedJobBuilder().setTotalCompletions(replicas);
        if (spec.getReplicatedJob().getMaxConcurrent() == 0) {
            spec.getReplicatedJobBuilder().setMaxConcurrent(replicas);
        }
    }
}
