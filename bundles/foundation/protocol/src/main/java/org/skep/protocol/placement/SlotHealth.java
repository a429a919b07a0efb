package org.skep.protocol.placement;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.Times;
import org.skep.protocol.UpdateConfig;

/**
 * Whether a slot of a service is available, as a drain sees it.
 *
 * @param reason names the task and its problem; empty for a healthy slot
 */
public record SlotHealth(State state, String reason) {

    /** A program without a health check counts as running as soon as it has started, even if it is about to fail. */
    private static final Duration MAX_MONITOR = Duration.ofSeconds(5);

    /** The same drain may be restarting a service that the task depends on. */
    private static final Duration DEPENDENCY_TIMEOUT = Duration.ofSeconds(30);

    private static final int CRASH_LOOP_FAILURES = 2;

    public enum State {
        /** A task runs, or no task is meant to run. */
        HEALTHY,
        STARTING,
        /** No node can take the task. */
        UNSCHEDULABLE,
        FAILED
    }

    /** @param tasks the tasks of one slot, including ended tasks */
    public static SlotHealth of(Service service, Collection<Task> tasks, Instant now) {
        List<Task> newestFirst = tasks.stream()
                .filter(task -> task.getDesiredState() != TaskState.REMOVE)
                .sorted(Comparator.comparing(SlotHealth::isActive)
                        .thenComparing(task -> Times.instant(task.getMeta().getCreatedAt()))
                        .reversed())
                .toList();
        boolean available = newestFirst.stream()
                .filter(SlotHealth::isActive)
                .anyMatch(task -> task.getStatus().getState() == TaskState.RUNNING
                        && (newestFirst.size() == 1 && !task.hasCrashLoop() || isStable(task, service, now)));
        if (available || newestFirst.isEmpty() || !isActive(newestFirst.get(0)) && !hasFailed(newestFirst.get(0))) {
            return new SlotHealth(State.HEALTHY, "");
        }
        Task newest = newestFirst.get(0);
        String name = "task " + TaskNames.of(newest);
        if (isUnschedulable(newest, now)) {
            return new SlotHealth(
                    State.UNSCHEDULABLE,
                    name + " is pending: " + newest.getStatus().getErr());
        }
        if (isActive(newest) && newest.getCrashLoop().getFailures() < CRASH_LOOP_FAILURES) {
            return new SlotHealth(State.STARTING, name + " is starting");
        }
        return new SlotHealth(
                State.FAILED,
                name + " has failed"
                        + newestFirst.stream()
                                .filter(SlotHealth::hasFailed)
                                .findFirst()
                                .map(task -> ": " + task.getStatus().getErr())
                                .orElse(""));
    }

    /** Returns when a running replacement counts as healthy. */
    public static Instant stableAt(Task task, Service service) {
        UpdateConfig config = service.getSpec().getUpdate();
        Duration monitor = config.hasMonitor() ? Times.duration(config.getMonitor()) : MAX_MONITOR;
        return Times.instant(task.getStatus().getRunningSince()).plus(Collections.min(List.of(monitor, MAX_MONITOR)));
    }

    public static boolean isStable(Task task, Service service, Instant now) {
        return task.getStatus().getState() == TaskState.RUNNING && !now.isBefore(stableAt(task, service));
    }

    /** Returns whether the scheduler has found no node for the task. */
    public static boolean isUnschedulable(Task task, Instant now) {
        TaskStatus status = task.getStatus();
        return isActive(task)
                && status.getState() == TaskState.PENDING
                && !status.getErr().isEmpty()
                && status.getWaitsFor().isEmpty()
                && !(status.getHeldBack()
                        && now.isBefore(
                                Times.instant(task.getMeta().getCreatedAt()).plus(DEPENDENCY_TIMEOUT)));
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
