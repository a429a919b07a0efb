package org.skep.compose.projects;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.skep.api.SkepException;
import org.skep.api.runtime.NodeContainers;
import org.skep.command.support.listing.TableText;
import org.skep.control.status.TaskStatuses;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.Times;
import org.skep.protocol.value.HumanDurations;

/**
 * Describes the containers of tasks with the states and status texts of Docker Compose.
 *
 * @param paused the IDs of the paused containers on this node
 * @param withHealthCheck the IDs of the containers on this node that have a health check
 * @param unhealthy the IDs of the containers that fail their health check
 */
public record ContainerStates(Set<String> paused, Set<String> withHealthCheck, Set<String> unhealthy, Instant now) {

    public static final List<String> ALL =
            List.of("paused", "restarting", "removing", "running", "dead", "created", "exited");

    private static final int ERROR_WIDTH = 60;

    public static ContainerStates of(List<NodeContainers> engines, Instant now) throws InterruptedException {
        try {
            return engines.isEmpty()
                    ? new ContainerStates(Set.of(), Set.of(), Set.of(), now)
                    : new ContainerStates(
                            engines.get(0).paused(),
                            engines.get(0).checked(),
                            engines.get(0).unhealthy(),
                            now);
        } catch (SkepException e) {
            return new ContainerStates(Set.of(), Set.of(), Set.of(), now);
        }
    }

    /** Returns the container's state, which is one of {@link #ALL}. */
    public String state(Task task) {
        if (!TaskStatuses.isLive(task)) {
            return "exited";
        }
        return isPaused(task) ? "paused" : isUp(task) ? "running" : "created";
    }

    /**
     * Returns {@code starting}, {@code healthy} or {@code unhealthy}, or an empty string if there is no health check. A
     * task reaches RUNNING only after its first successful check.
     */
    public String health(Task task) {
        if (!isUp(task) || !hasHealthCheck(task)) {
            return "";
        }
        if (unhealthy.contains(LocalContainers.containerId(task))) {
            return "unhealthy";
        }
        return task.getStatus().getState() == TaskState.RUNNING ? "healthy" : "starting";
    }

    /** Returns the text of the STATUS column, such as {@code Up 5 minutes (healthy)}. */
    public String status(Task task) {
        TaskStatus status = task.getStatus();
        Duration timeInState = Duration.between(Times.instant(status.getTimestamp()), now);
        if (isUp(task)) {
            return "Up " + HumanDurations.format(timeInState)
                    + (isPaused(task) ? " (Paused)" : healthSuffix(health(task)));
        }
        boolean hadContainer = !LocalContainers.containerId(task).isEmpty();
        boolean stopped = status.getState() == TaskState.SHUTDOWN && hadContainer;
        if (stopped || TaskStatuses.exitCode(task).isPresent()) {
            return "Exited (" + status.getContainer().getExitCode() + ") " + HumanDurations.format(timeInState)
                    + " ago";
        }
        return TableText.capitalize(status.getState().name())
                + (status.getErr().isEmpty() ? "" : ": " + TableText.truncate(status.getErr(), ERROR_WIDTH));
    }

    private static String healthSuffix(String health) {
        return health.isEmpty() ? "" : health.equals("starting") ? " (health: starting)" : " (" + health + ")";
    }

    private boolean isPaused(Task task) {
        return paused.contains(LocalContainers.containerId(task));
    }

    private boolean isUp(Task task) {
        TaskState state = task.getStatus().getState();
        return state == TaskState.RUNNING || state == TaskState.STARTING && hasHealthCheck(task);
    }

    private boolean hasHealthCheck(Task task) {
        List<String> test = task.getSpec().getContainer().getHealthcheck().getTestList();
        return test.isEmpty()
                ? withHealthCheck.contains(LocalContainers.containerId(task))
                : !test.get(0).equals("NONE");
    }
}
