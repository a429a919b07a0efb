package org.skep.docker.api.swarm;

import java.util.Map;
import org.skep.docker.json.Tree;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.control.TaskCounts;

/**
 * The task counts in the ServiceStatus field of a service list.
 *
 * @param completed the completed tasks of a job's current iteration
 */
record ServiceTaskCounts(long running, long desired, long completed) {

    static ServiceTaskCounts of(Service service, TaskCounts counts) {
        ServiceSpec spec = service.getSpec();
        long running = counts.getRunning();
        long completed = counts.getCompleted();
        long activeNodeCount = counts.getNodes();
        return switch (spec.getModeCase()) {
            case GLOBAL -> new ServiceTaskCounts(running, activeNodeCount, 0);
            case REPLICATED_JOB ->
                new ServiceTaskCounts(running, spec.getReplicatedJob().getMaxConcurrent(), completed);
            case GLOBAL_JOB -> new ServiceTaskCounts(running, Math.max(0, activeNodeCount - completed), completed);
            default -> new ServiceTaskCounts(running, spec.getReplicated().getReplicas(), 0);
        };
    }

    Map<String, Object> toJson() {
        return new Tree()
                .put("RunningTasks", running)
                .put("DesiredTasks", desired)
                .put("CompletedTasks", completed)
                .build();
    }
}
