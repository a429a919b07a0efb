package org.skep.control.status;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.control.TaskCounts;
import org.skep.rules.OnDemandJobs;

/** Counts the tasks of services for service lists. */
public final class ServiceTasks {

    private ServiceTasks() {}

    /**
     * Returns the counts of each service. Omits running tasks on nodes that are down, because the actual state of these
     * tasks is unknown. Tasks of jobs are always included, because their work is unfinished.
     *
     * @param tasksOfService finds the tasks of a service by its ID
     */
    public static List<TaskCounts> count(
            Collection<Service> services, Function<String, Collection<Task>> tasksOfService, Collection<Node> nodes) {
        Set<String> downNodes = nodes.stream()
                .filter(node -> node.getStatus().getState() == NodeStatus.State.DOWN)
                .map(Node::getId)
                .collect(Collectors.toSet());
        return services.stream()
                .map(service -> countService(service, tasksOfService.apply(service.getId()), downNodes))
                .toList();
    }

    private static TaskCounts countService(Service service, Collection<Task> tasks, Set<String> downNodes) {
        boolean job = ServiceState.isJob(service);
        boolean global = ServiceState.isGlobal(service);
        boolean runsMayOverlap = OnDemandJobs.isOnDemand(service.getSpec());
        long running = 0;
        Set<String> completedSlots = new HashSet<>();
        Set<String> nodes = new HashSet<>();
        for (Task task : tasks) {
            TaskState state = task.getStatus().getState();
            boolean omitted = job
                    ? !task.getJobIteration().equals(service.getJobStatus().getJobIteration())
                    : state == TaskState.RUNNING && downNodes.contains(task.getNodeId());
            // COMPLETE is the desired state of a job's tasks.
            boolean desired = task.getDesiredState().getNumber() <= TaskState.COMPLETE_VALUE;
            if (desired && state == TaskState.RUNNING && (!omitted || runsMayOverlap)) {
                running++;
            }
            if (omitted) {
                continue;
            }
            if (desired && global) {
                nodes.add(task.getNodeId());
            }
            if (job && state == TaskState.COMPLETE) {
                completedSlots.add(task.getNodeId() + task.getSlot());
            }
        }
        return TaskCounts.newBuilder()
                .setServiceId(service.getId())
                .setRunning(running)
                .setCompleted(completedSlots.size())
                .setNodes(nodes.size())
                .build();
    }
}
