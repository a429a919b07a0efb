package org.skep.orchestrator.plan;

import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import org.skep.protocol.LogPosition;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.Times;
import org.skep.rules.ConstraintRejection;
import org.skep.rules.volume.DrainRules;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.View;

/** Predicates and timestamps for the state of a task. */
public final class TaskStates {

    /** Inactive tasks sort before active tasks. */
    public static final Comparator<Task> OLDEST_FIRST = Comparator.comparing(TaskStates::isActive)
            .thenComparing(LogPosition.OLDEST_TASK_FIRST)
            .thenComparing(Task::getId);

    private TaskStates() {}

    /** Returns whether the desired state is READY, RUNNING or, for a job, COMPLETE. */
    public static boolean isActive(Task task) {
        return task.getDesiredState().getNumber() <= TaskState.COMPLETE_VALUE;
    }

    public static boolean isJobTask(Task task) {
        return task.hasJobIteration();
    }

    public static boolean isMarkedForRemoval(Task task) {
        return task.getDesiredState() == TaskState.REMOVE;
    }

    /** Returns whether the task is in a terminal state. */
    public static boolean hasEnded(Task task) {
        return task.getStatus().getState().getNumber() > TaskState.RUNNING_VALUE;
    }

    /** Returns the task with the desired state that makes the node start the task. */
    public static Task withStartRequested(Task task) {
        return task.toBuilder()
                .setDesiredState(isJobTask(task) ? TaskState.COMPLETE : TaskState.RUNNING)
                .build();
    }

    /**
     * Returns whether the task exited without being stopped. A job's completed task counts even if its host or engine
     * was stopping at the time.
     */
    public static boolean exitedOnItsOwn(Task task) {
        boolean complete = task.getStatus().getState() == TaskState.COMPLETE;
        return complete && (isJobTask(task) || !isDisrupted(task)) || hasFailed(task);
    }

    /**
     * Returns whether the task failed or was rejected. Tasks that ended because their host or engine stopped, or that
     * the constraint enforcer rejected, do not count.
     */
    public static boolean hasFailed(Task task) {
        TaskState state = task.getStatus().getState();
        boolean failedOrRejected = state == TaskState.FAILED || state == TaskState.REJECTED;
        return failedOrRejected && !isDisrupted(task) && !ConstraintRejection.test(task);
    }

    /** Returns whether the task ended because its host or engine stopped. */
    private static boolean isDisrupted(Task task) {
        return hasEnded(task) && task.getStatus().getDisrupted();
    }

    public static Instant createdAt(Task task) {
        return Times.instant(task.getMeta().getCreatedAt());
    }

    /** Returns when the task's latest status was recorded. */
    public static Instant statusTime(Task task) {
        TaskStatus status = task.getStatus();
        return Times.instant(status.hasAppliedAt() ? status.getAppliedAt() : status.getTimestamp());
    }

    public static Optional<Instant> runningSince(Task task) {
        TaskStatus status = task.getStatus();
        if (status.hasRunningSince()) {
            return Optional.of(Times.instant(status.getRunningSince()));
        }
        return isRunning(task) ? Optional.of(statusTime(task)) : Optional.empty();
    }

    public static boolean isRunning(Task task) {
        return task.getStatus().getState() == TaskState.RUNNING;
    }

    public static boolean isUnassigned(Task task) {
        return task.getStatus().getState().getNumber() < TaskState.ASSIGNED_VALUE;
    }

    /**
     * Returns whether the task has ended. If a manager rejected the task, the task's node must also have confirmed the
     * stop.
     */
    public static boolean hasStopped(Task task) {
        return hasEnded(task) && !ConstraintRejection.mayStillRun(task);
    }

    /** Returns whether the task no longer holds ports, addresses or other resources that its replacement could need. */
    public static boolean hasReleasedSlot(Task task, View view) {
        return hasStopped(task) || !isActive(task) && isUnassigned(task) || isNodeDown(task, view);
    }

    /** Returns whether the task's node is down or removed. */
    public static boolean isNodeDown(Task task, View view) {
        return !isUnassigned(task)
                && view.nodes().get(task.getNodeId()).map(TaskStates::isDown).orElse(true);
    }

    public static boolean isNodeDrained(Task task, View view) {
        return !isUnassigned(task) && new DrainRules(view).isDrained(task.getNodeId());
    }

    /**
     * Returns whether the task must be replaced because the task's node is down or drained, the task's host or
     * engine stopped, or an operation on a volume stops the task. The replacement then starts without a restart delay.
     */
    public static boolean isDisplaced(Task task, View view) {

        return isDisrupted(task)
                || isNodeDown(task, view)
                || isNodeDrained(task, view) && !new DrainRules(view).keeps(task)
                || new VolumeUse(view).mustStop(task);
    }

    public static boolean isDown(Node node) {
        return node.getStatus().getState() == NodeStatus.State.DOWN;
    }
}
