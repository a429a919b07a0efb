package org.skep.compose.projects;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.skep.api.SkepException;
import org.skep.api.runtime.NodeContainers;
import org.skep.control.status.TaskStatuses;
import org.skep.protocol.Service;
import org.skep.protocol.Task;

/** The containers of a project on this node, for operations that only the local engine can perform. */
public record LocalContainers(ProjectServices projectServices, List<NodeContainers> engines) {

    public static final String KILL = "SIGKILL";

    public NodeContainers engine() {
        return engines.stream()
                .findFirst()
                .orElseThrow(() -> SkepException.state("NO_ENGINE", "this host has no Docker Engine", ""));
    }

    /** @throws SkepException {@code OTHER_NODE} if a task runs on another node */
    public List<Task> runningTasks(Collection<Service> services) {
        String localNodeId = projectServices.control().nodes().get("self").getId();
        List<Task> tasks = services.stream()
                .flatMap(service -> projectServices.control().tasks().ofService(service.getId()).stream())
                .filter(task -> TaskStatuses.isLive(task) && !containerId(task).isEmpty())
                .sorted(Comparator.comparing((Task task) -> projectServices.name(task))
                        .thenComparingLong(Task::getSlot))
                .toList();
        tasks.stream()
                .filter(task -> !task.getNodeId().equals(localNodeId))
                .findFirst()
                .ifPresent(task -> {
                    throw SkepException.state(
                            "OTHER_NODE",
                            projectServices.containerName(task) + " runs on node "
                                    + projectServices
                                            .control()
                                            .nodes()
                                            .get(task.getNodeId())
                                            .getDescription()
                                            .getHostname(),
                            "run this command on that node");
                });
        return tasks;
    }

    /** @throws SkepException {@code TASK_NOT_RUNNING} */
    Task runningTask(String service, int index) {
        return runningTasks(projectServices.find(List.of(service))).stream()
                .filter(task -> task.getSlot() == index)
                .findFirst()
                .orElseThrow(() -> SkepException.state(
                        "TASK_NOT_RUNNING",
                        projectServices.project() + "-" + service + "-" + index + " is not running",
                        "\"compose ps\" shows the running containers"));
    }

    /** Kills the containers. A container that exits in the meantime is not an error. */
    void kill(Collection<Service> services) throws InterruptedException {
        for (Task task : runningTasks(services)) {
            try {
                engine().signal(containerId(task), KILL);
            } catch (SkepException e) {
                if (!e.code().equals(NodeContainers.NOT_RUNNING)) {
                    throw e;
                }
            }
        }
    }

    public static String containerId(Task task) {
        return task.getStatus().getContainer().getContainerId();
    }

    /** @param names the service names, or empty for all services except one-off commands */
    public void setPaused(List<String> names, boolean paused) throws InterruptedException {
        for (Task task : runningTasks(projectServices.findExcludingOneOffs(names))) {
            engine().pause(containerId(task), paused);
        }
    }

    /**
     * Fails if a container is unhealthy. Queries Docker Engine, because a task's state does not show that its container
     * became unhealthy after an earlier successful check.
     */
    public void requireHealthy(Set<String> serviceIds) throws InterruptedException {
        Set<String> unhealthy = engines.isEmpty() ? Set.of() : engines.get(0).unhealthy();
        List<String> names = serviceIds.stream()
                .flatMap(serviceId -> projectServices.control().tasks().ofService(serviceId).stream())
                .filter(task -> TaskStatuses.isLive(task) && unhealthy.contains(containerId(task)))
                .map(projectServices::containerName)
                .toList();
        if (!names.isEmpty()) {
            throw SkepException.state(
                    "NOT_CONVERGED",
                    "stack " + projectServices.project() + " did not converge: unhealthy: " + String.join(", ", names),
                    "see \"compose logs\"");
        }
    }
}
