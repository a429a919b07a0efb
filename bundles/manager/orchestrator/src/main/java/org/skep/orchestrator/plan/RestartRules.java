package org.skep.orchestrator.plan;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.skep.protocol.LogPosition;
import org.skep.protocol.RestartPolicy;
import org.skep.protocol.RestartPolicy.RestartCondition;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.Times;

/** Decides whether an ended task is restarted, using only the tasks in the store. */
public final class RestartRules {

    private static final Duration DEFAULT_DELAY = Duration.ofSeconds(5);

    private RestartRules() {}

    public static Duration delay(Task task) {
        RestartPolicy policy = task.getSpec().getRestart();
        return policy.hasDelay() ? Times.duration(policy.getDelay()) : DEFAULT_DELAY;
    }

    /** Returns the effective restart condition. A job's completed task is never restarted. */
    static RestartCondition condition(Task task) {
        RestartCondition configured =
                task.getSpec().hasRestart() ? task.getSpec().getRestart().getCondition() : RestartCondition.ANY;
        return TaskStates.isJobTask(task) && configured == RestartCondition.ANY
                ? RestartCondition.ON_FAILURE
                : configured;
    }

    /** Returns whether the task completed and the restart policy does not restart the task. */
    public static boolean isDone(Task task) {
        return task.getStatus().getState() == TaskState.COMPLETE && condition(task) != RestartCondition.ANY;
    }

    /**
     * Returns whether the slot gets a new task after this task. Restart conditions and limits apply to tasks that exit
     * on their own. A task that was stopped or lost with its node is always replaced, unless the restart condition is
     * {@code none} and the task is not a job task. A temporarily stopped task ({@code Task.resting}) is always
     * replaced, and so is a task that its node could not start. A job whose result is unknown may be unsafe to
     * run twice.
     */
    public static boolean shouldRestart(Task task, Slot slot) {
        boolean neverStarted = task.getStatus().getState() == TaskState.REJECTED
                && task.getStatus().getDisrupted();
        if (task.getResting() || neverStarted) {
            return true;
        }
        if (task.getStatus().getReason() == TaskStatus.Reason.RESULT_UNKNOWN) {
            return false;
        }
        if (!TaskStates.exitedOnItsOwn(task)) {
            return TaskStates.isJobTask(task) || condition(task) != RestartCondition.NONE;
        }
        return switch (condition(task)) {
            case ANY -> hasAttemptsLeft(task, slot);
            case ON_FAILURE -> task.getStatus().getState() != TaskState.COMPLETE && hasAttemptsLeft(task, slot);
            default -> false;
        };
    }

    private static boolean hasAttemptsLeft(Task task, Slot slot) {
        RestartPolicy policy = task.getSpec().getRestart();
        if (policy.getMaxAttempts() == 0) {
            return true;
        }
        List<Instant> restartTimes = restartTimesOfSpec(task, slot);
        if (Times.duration(policy.getWindow()).isZero()) {
            return restartTimes.size() < policy.getMaxAttempts();
        }
        Instant end = TaskStates.statusTime(task);
        Instant start = end.minus(Times.duration(policy.getWindow()));
        long recent = restartTimes.stream()
                .filter(restart -> !restart.isBefore(start) && !restart.isAfter(end))
                .count();
        return recent < policy.getMaxAttempts();
    }

    /**
     * Returns when the slot's tasks with the given task's spec version were restarted. The first task is not a restart,
     * and neither is a task that replaced a moved task, which has no crash loop state.
     */
    private static List<Instant> restartTimesOfSpec(Task task, Slot slot) {
        return slot.tasks().stream()
                .filter(other -> other.getSpecVersion().equals(task.getSpecVersion()))
                .sorted(LogPosition.OLDEST_TASK_FIRST)
                .skip(1)
                .filter(Task::hasCrashLoop)
                .map(TaskStates::createdAt)
                .toList();
    }
}
