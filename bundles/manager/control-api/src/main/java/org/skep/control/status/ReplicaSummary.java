package org.skep.control.status;

import org.skep.protocol.ProgramHistory;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.control.TaskCounts;

/** The REPLICAS column of a service: running and desired tasks, and for a job also completed tasks. */
public record ReplicaSummary(String text) {

    public static ReplicaSummary of(Service service, TaskCounts counts) {
        ServiceSpec spec = service.getSpec();
        long running = counts.getRunning();
        long completed = counts.getCompleted();
        long nodeCount = counts.getNodes();
        long maxPerNode = spec.getTask().getPlacement().getMaxReplicas();
        String text = switch (spec.getModeCase()) {
            case GLOBAL -> running + "/" + nodeCount;
            case REPLICATED_JOB ->
                running + "/" + spec.getReplicatedJob().getMaxConcurrent() + maxPerNodeSuffix(maxPerNode)
                        + completedSuffix(completed, spec.getReplicatedJob().getTotalCompletions());
            case GLOBAL_JOB ->
                running + "/" + Math.max(0, nodeCount - completed) + completedSuffix(completed, nodeCount);
            default -> running + "/" + spec.getReplicated().getReplicas() + maxPerNodeSuffix(maxPerNode);
        };
        return new ReplicaSummary(ProgramHistory.isOutdated(service) ? text + " (earlier version)" : text);
    }

    private static String maxPerNodeSuffix(long perNode) {
        return perNode == 0 ? "" : " (max " + perNode + " per node)";
    }

    private static String completedSuffix(long done, long total) {
        return " (" + done + "/" + total + " completed)";
    }

    @Override
    public String toString() {
        return text;
    }
}
