package org.skep.control.status;

import java.util.Collection;
import java.util.OptionalInt;
import org.skep.protocol.RestartPolicy.RestartCondition;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;

/** Interprets the status of tasks, so that all commands apply the same rules. */
public final class TaskStatuses {

    private TaskStatuses() {}

    /** Whether the task is running or has yet to run. */
    public static boolean isLive(Task task) {
        return task.getStatus().getState().getNumber() <= TaskState.RUNNING_VALUE;
    }

    /** Whether the task was rejected, could not start, or ended with an error. */
    public static boolean hasFailed(Task task) {
        TaskState state = task.getStatus().getState();
        return state == TaskState.FAILED || state == TaskState.REJECTED;
    }

    /**
     * Whether the task's container is unhealthy but keeps running: the health check has used up all retries without
     * ever passing. Only Compose projects keep such a container running; Skep stops any other unhealthy task.
     */
    public static boolean isUnhealthy(Task task) {
        TaskStatus status = task.getStatus();
        return status.getState() == TaskState.STARTING && status.getReason() == TaskStatus.Reason.UNHEALTHY;
    }

    /**
     * Returns the exit code that describes the task's result. Empty if the task is live, was stopped by the
     * orchestrator, or failed without a nonzero exit code. A task that could not start has a stored exit code of 0,
     * which does not mean success.
     */
    public static OptionalInt exitCode(Task task) {
        int code = task.getStatus().getContainer().getExitCode();
        return switch (task.getStatus().getState()) {
            case COMPLETE -> OptionalInt.of(0);
            case FAILED -> code > 0 ? OptionalInt.of(code) : OptionalInt.empty();
            default -> OptionalInt.empty();
        };
    }

    /** Whether all tasks of a replicated service have ended and none will be replaced. */
    public static boolean allEnded(Service service, Collection<Task> tasks) {
        if (tasks.isEmpty()) {
            return service.getSpec().getReplicated().getReplicas() == 0;
        }
        // The orchestrator sets a task's desired state to SHUTDOWN in the same transaction that creates its
        // replacement. An ended task with a lower desired state may therefore still be replaced.
        return tasks.stream()
                .noneMatch(task -> isLive(task) || task.getDesiredState().getNumber() <= TaskState.RUNNING_VALUE);
    }

    /** Whether a task with this specification is not restarted after it exits with 0. */
    static boolean runsOnce(TaskSpec spec) {
        return spec.hasRestart() && spec.getRestart().getCondition() != RestartCondition.ANY;
    }

    /** Whether the scheduler holds the task back until the dependencies of its service are ready. */
    static boolean waitsForDependency(Task task) {
        return task.getStatus().getState() == TaskState.PENDING
                && task.getStatus().getHeldBack();
    }
}
