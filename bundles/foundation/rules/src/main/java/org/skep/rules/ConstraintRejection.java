package org.skep.rules;

import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.TaskStatus.Reason;

/**
 * Identifies tasks that a manager rejected because their node no longer meets the constraints. This is not a failure of
 * the task or the node.
 */
public final class ConstraintRejection {

    public static final String MESSAGE = "assigned node no longer meets constraints";

    private ConstraintRejection() {}

    /** Whether the task was rejected because its node no longer meets the constraints. */
    public static boolean test(Task task) {
        return mayStillRun(task) || task.getStatus().getReason() == Reason.CONSTRAINTS_VIOLATED_AND_STOPPED;
    }

    /**
     * Returns the status of a newly rejected task, which may still run. {@link #ended} replaces the status when
     * the node reports that the task has stopped.
     */
    public static TaskStatus status() {
        return TaskStatus.newBuilder()
                .setState(TaskState.REJECTED)
                .setMessage(MESSAGE)
                .setErr(MESSAGE)
                .setReason(Reason.CONSTRAINTS_VIOLATED)
                .build();
    }

    /** Whether a task is rejected and the node has not yet reported that the task stopped. */
    public static boolean mayStillRun(Task task) {
        return task.getStatus().getReason() == Reason.CONSTRAINTS_VIOLATED;
    }

    /**
     * Whether a task is assigned and may run on its node. That includes a rejected task until the node reports the
     * stop.
     */
    public static boolean isOnNode(Task task) {
        int state = task.getStatus().getState().getNumber();
        return state >= TaskState.ASSIGNED_VALUE && state <= TaskState.RUNNING_VALUE || mayStillRun(task);
    }

    /**
     * Converts the node's final status of a rejected task to the stored status, which keeps the rejection and its
     * reason.
     */
    public static TaskStatus ended(TaskStatus reported) {
        return reported.toBuilder()
                .setState(TaskState.REJECTED)
                .setMessage("shutdown")
                .setErr(MESSAGE)
                .setReason(Reason.CONSTRAINTS_VIOLATED_AND_STOPPED)
                .build();
    }
}
