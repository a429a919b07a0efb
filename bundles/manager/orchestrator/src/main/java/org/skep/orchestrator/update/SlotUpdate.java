package org.skep.orchestrator.update;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.skep.orchestrator.plan.RestartRules;
import org.skep.orchestrator.plan.Slot;
import org.skep.orchestrator.plan.TaskStates;
import org.skep.protocol.LogPosition;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.store.View;

/**
 * The progress of one slot in a rolling update, derived from the slot's tasks. A new task is a task with the service's
 * current spec version.
 *
 * @param waiting whether the slot is outdated and has no new task yet
 * @param dirty whether the slot has an outdated task and no up-to-date task that is running
 * @param started whether the slot's update has started; the update may also have finished
 * @param finishedAt when the new task reached RUNNING or failed
 * @param startingTask the new task that is starting
 * @param failure the slot's first new task, if that task exited before or during the monitoring period
 */
record SlotUpdate(
        Slot slot,
        boolean waiting,
        boolean dirty,
        boolean started,
        Optional<Instant> finishedAt,
        Optional<Task> startingTask,
        Optional<Task> failure) {

    static SlotUpdate of(Slot slot, Service service, View view, LogPosition updateStart, Duration monitor) {
        boolean dirty = slot.isDirty(service, view);
        List<Task> newTasks = slot.tasks().stream()
                .filter(task -> hasCurrentSpec(task, service))
                // Ignore tasks that ended before this update started.
                .filter(task -> !TaskStates.hasEnded(task)
                        || !LogPosition.applied(task.getStatus()).isBefore(updateStart))
                .sorted(LogPosition.OLDEST_TASK_FIRST)
                .toList();
        // New slots and slots that a rebalancing is moving are not part of the update.
        boolean started = !newTasks.isEmpty()
                && (service.getUpdateStatus().getRetried()
                        || slot.tasks().stream().anyMatch(task -> !hasCurrentSpec(task, service)))
                && slot.tasks().stream()
                        .allMatch(task -> task.getRelocation().getNodeId().isEmpty());
        return new SlotUpdate(
                slot,
                dirty && newTasks.isEmpty(),
                dirty,
                started,
                finishedAt(newTasks),
                startingTask(newTasks),
                firstEnded(newTasks).filter(task -> !RestartRules.isDone(task) && endedWithin(task, monitor)));
    }

    private static boolean hasCurrentSpec(Task task, Service service) {
        return task.getSpecVersion().equals(service.getSpecVersion());
    }

    private static Optional<Instant> finishedAt(List<Task> newTasks) {
        Optional<Instant> firstRunningAt = newTasks.stream()
                .flatMap(task -> TaskStates.runningSince(task).stream())
                .min(Comparator.naturalOrder());
        if (firstRunningAt.isPresent()) {
            return firstRunningAt;
        }
        Optional<Instant> firstExitAt = firstEnded(newTasks).map(TaskStates::statusTime);
        // If all new tasks were stopped before running, the slot finished at the last status change of those tasks.
        return firstExitAt.isPresent() || startingTask(newTasks).isPresent()
                ? firstExitAt
                : newTasks.stream().map(TaskStates::statusTime).max(Comparator.naturalOrder());
    }

    private static Optional<Task> startingTask(List<Task> newTasks) {
        return newTasks.stream()
                .filter(task -> TaskStates.isActive(task) && !TaskStates.hasEnded(task) && !TaskStates.isRunning(task))
                .findFirst();
    }

    /**
     * Returns the first new task if that task exited on its own. Restarts of that task, and tasks that were stopped, do
     * not count.
     */
    private static Optional<Task> firstEnded(List<Task> newTasks) {
        return newTasks.stream()
                .filter(task -> TaskStates.isActive(task) || TaskStates.exitedOnItsOwn(task))
                .findFirst()
                .filter(TaskStates::exitedOnItsOwn);
    }

    private static boolean endedWithin(Task task, Duration monitor) {
        return TaskStates.runningSince(task)
                .map(since -> !TaskStates.statusTime(task).isAfter(since.plus(monitor)))
                .orElse(true);
    }

    /** Returns whether only the task being replaced prevents the new task from being scheduled. */
    boolean isBlockedByOldTask() {
        return startingTask
                .map(task -> task.getStatus().getWaitsFor())
                .filter(id -> slot.activeTasks().stream()
                        .anyMatch(task -> task.getId().equals(id)))
                .isPresent();
    }

    /** Returns whether nothing runs in the slot, and the scheduler has found no node for the new task. */
    boolean lacksNode() {
        return !slot.isRunning()
                && startingTask
                        .map(Task::getStatus)
                        .filter(status -> status.getState() == TaskState.PENDING
                                && !status.getErr().isEmpty()
                                && status.getWaitsFor().isEmpty()
                                && !status.getHeldBack())
                        .isPresent();
    }

    /** Returns whether the update found no working task in the slot. The reaper keeps the old task during the update. */
    boolean wasIdle(Service service) {
        LogPosition start = LogPosition.started(service.getUpdateStatus());
        return slot.tasks().stream()
                .filter(task -> !hasCurrentSpec(task, service))
                .max(LogPosition.OLDEST_TASK_FIRST)
                .filter(task -> !TaskStates.isActive(task)
                                && LogPosition.updated(task.getMeta()).isBefore(start)
                        || !task.getStatus().hasRunningSince()
                                && (TaskStates.isUnassigned(task)
                                        || task.getStatus().getState() == TaskState.SHUTDOWN))
                .isPresent();
    }

    /** Returns whether the slot still counts toward the update's parallelism. */
    boolean isActive(Instant now, Duration delay) {
        return started
                && finishedAt.map(moment -> now.isBefore(moment.plus(delay))).orElse(true);
    }
}
