package org.skep.rules;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.protocol.LogPosition;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceDefaults;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.Times;
import org.skep.protocol.UpdateConfig;
import org.skep.rules.SlotHealth.State;

/**
 * Determines the {@link SlotHealth} for drains, for {@code node drain --wait} and for reboots.
 *
 * @param services finds a service by its name
 * @param tasks returns the tasks of a service's replicas, by the service's ID
 */
public record SlotHealthRules(
        Function<String, Optional<Service>> services, Function<String, Collection<Task>> tasks, Instant now) {

    /** A program without a health check counts as running as soon as it has started, even if it is about to fail. */
    private static final Duration MAX_MONITOR = Duration.ofSeconds(5);

    private static final int CRASH_LOOP_FAILURES = 2;

    /** @param slotTasks the tasks of one slot, including ended tasks */
    public SlotHealth of(Service service, Collection<Task> slotTasks) {
        // A canary may get no requests, so only the old task beside it counts.
        List<Task> newestFirst = slotTasks.stream()
                .filter(task -> task.getDesiredState() != TaskState.REMOVE && !CheckedUpdates.isCanary(task, service))
                .sorted(Comparator.comparing(SlotHealthRules::isActive)
                        .thenComparing(LogPosition.OLDEST_TASK_FIRST)
                        .reversed())
                .toList();
        boolean available = newestFirst.stream()
                .filter(task -> isActive(task) && task.getStatus().getState() == TaskState.RUNNING)
                .anyMatch(task ->
                        newestFirst.size() == 1 && !task.hasCrashLoop() || !now.isBefore(stableAt(task, service)));
        if (available || newestFirst.isEmpty() || !isActive(newestFirst.get(0)) && !hasFailed(newestFirst.get(0))) {
            return new SlotHealth(State.HEALTHY, "");
        }
        Task newest = newestFirst.get(0);
        String name = "task " + TaskNames.of(newest);
        if (isUnschedulable(newest, service)) {
            return new SlotHealth(State.UNSCHEDULABLE, name + " is pending: " + reason(newest));
        }
        if (!isActive(newest) || newest.getCrashLoop().getFailures() >= CRASH_LOOP_FAILURES) {
            Optional<Task> failed =
                    newestFirst.stream().filter(SlotHealthRules::hasFailed).findFirst();
            return new SlotHealth(
                    State.FAILED,
                    name + " has failed"
                            + failed.map(task -> ": " + reason(task)).orElse(""));
        }
        return newest.getStatus().getState() == TaskState.RUNNING || now.isBefore(startDeadline(newest, service))
                ? new SlotHealth(State.STARTING, name + " is starting")
                : new SlotHealth(State.FAILED, name + " did not start in time: " + reason(newest));
    }

    /** Returns when a running replacement counts as healthy. */
    public static Instant stableAt(Task task, Service service) {
        UpdateConfig config = service.getSpec().getUpdate();
        Duration monitor = config.hasMonitor() ? Times.duration(config.getMonitor()) : MAX_MONITOR;
        return Times.instant(task.getStatus().getRunningSince()).plus(Collections.min(List.of(monitor, MAX_MONITOR)));
    }

    /** Returns when a replacement that is not running counts as failed; {@link Instant#MAX} for no limit. */
    public static Instant startDeadline(Task task, Service service) {
        return ServiceDefaults.maxWait(service.getSpec().getUpdate())
                .map(createdAt(task)::plus)
                .orElse(Instant.MAX);
    }

    /**
     * Returns whether the scheduler has found no node for the task. A task that waits for another service counts only if
     * a drain has left that service without a node.
     */
    public boolean isUnschedulable(Task task, Service service) {
        TaskStatus status = task.getStatus();
        return isActive(task)
                && status.getState() == TaskState.PENDING
                && !status.getErr().isEmpty()
                && status.getWaitsFor().isEmpty()
                && (!status.getHeldBack() || dependencies(service).anyMatch(this::runsNowhere));
    }

    /** Returns whether a dependency has no node since it had to leave the given node. */
    public boolean dependsOnServiceDrainedFrom(Service service, String nodeId) {
        return dependencies(service)
                .filter(this::runsNowhere)
                .map(dependency -> tasks.apply(dependency.getId()))
                .flatMap(all -> all.stream().anyMatch(SlotHealthRules::isActive)
                        ? all.stream().filter(SlotHealthRules::isActive).map(Task::getDrainedNodeId)
                        : all.stream().map(Task::getNodeId))
                .anyMatch(nodeId::equals);
    }

    /** Returns whether a service that this service depends on is about to become available. */
    public boolean dependsOnStartingService(Service service) {
        return dependencies(service)
                .anyMatch(
                        dependency -> tasks.apply(dependency.getId()).stream()
                                .collect(Collectors.groupingBy(TaskNames::slot))
                                .values()
                                .stream()
                                .map(slot -> of(dependency, slot).state())
                                .anyMatch(state -> state == State.STARTING));
    }

    private Stream<Service> dependencies(Service service) {
        return service.getSpec().getDependsOnList().stream()
                .flatMap(dependency -> services.apply(dependency.getService()).stream());
    }

    /** A drain leaves no pending task of a global service, or of a service without restarts. */
    private boolean runsNowhere(Service service) {
        Collection<Task> all = tasks.apply(service.getId());
        List<Task> active = all.stream().filter(SlotHealthRules::isActive).toList();
        Set<TaskState> states =
                all.stream().map(task -> task.getStatus().getState()).collect(Collectors.toSet());
        return active.isEmpty()
                ? !service.hasJobStatus() && states.contains(TaskState.SHUTDOWN) && !states.contains(TaskState.COMPLETE)
                : active.stream().anyMatch(task -> !task.getDrainedNodeId().isEmpty())
                        && active.stream().allMatch(task -> isUnschedulable(task, service));
    }

    public static String reason(Task task) {
        TaskStatus status = task.getStatus();
        return status.getErr().isEmpty() ? status.getMessage() : status.getErr();
    }

    private static Instant createdAt(Task task) {
        return Times.instant(task.getMeta().getCreatedAt());
    }

    private static boolean isActive(Task task) {
        return task.getDesiredStateValue() <= TaskState.RUNNING_VALUE;
    }

    private static boolean hasFailed(Task task) {
        TaskState state = task.getStatus().getState();
        return (state == TaskState.FAILED || state == TaskState.REJECTED)
                && !task.getStatus().getDisrupted();
    }
}
