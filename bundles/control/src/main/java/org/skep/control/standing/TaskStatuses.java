package org.skep.control.standing;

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
     * Whether the container keeps running although it has not passed its health check and has used up its retries. Only
     * containers of Compose projects do; other tasks are stopped.
     */
    public static boolean isUnhealthy(Task task) {
        TaskStatus status = task.getStatus();
        return status.getState() == TaskState.STARTING && status.getErr().startsWith("unhealthy");
    }

    /**
     * The exit code that describes the task's result. Empty if the task is live, was stopped, or failed without an exit
     * code of its own: the stored 0 of a task that could not start does not mean success.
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
        // The orchestrator gives up a task in the same transaction that creates its replacement.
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
