package org.skep.control.standing;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.control.standing.ServiceStatus.State;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.Times;
import org.skep.protocol.UpdateStatus.UpdateState;

/**
 * Evaluates one service against its goal. Tracks the facts that a single status snapshot ({@link Standing}) cannot
 * show: whether the tasks keep running, and whether an update was rolled back. A {@link Place} is the status of one
 * slot.
 */
final class ServiceTracker {

    private static final Duration DEFAULT_MONITOR = Duration.ofSeconds(5);

    /**
     * The service fails once its tasks have failed during this many monitoring periods. This ends the wait for tasks
     * that keep failing, but run too long to count as a crash loop.
     */
    private static final int MAX_FAILED_VERIFICATIONS = 3;

    /**
     * The requirements of the command and of dependent services, in addition to the goal.
     *
     * @param healthy whether running containers must also be healthy
     * @param completed whether the tasks must complete, instead of only running
     * @param waitForNode whether to keep waiting for a task that fits on no node, instead of failing
     */
    record Requirements(boolean healthy, boolean completed, boolean waitForNode) {}

    private record Rollback(String reason, Optional<Task> failedTask) {}

    private final Goal goal;
    private Standing standing;
    private boolean sawUpdate;
    private Optional<Rollback> rollback = Optional.empty();
    private Optional<Instant> runningSince = Optional.empty();
    private int failedVerifications;

    /** The ID of a failed task that does not decide the result, because its replacement may succeed. */
    private Optional<String> toleratedFailure = Optional.empty();

    ServiceTracker(Goal goal, Standing first, Instant now) {
        this.goal = goal;
        this.standing = first;
        observe(first, now);
        if (tasks(first).anyMatch(task -> task.getStatus().getState() == TaskState.STARTING)) {
            allowAnotherAttempt();
        }
    }

    Goal goal() {
        return goal;
    }

    Standing standing() {
        return standing;
    }

    void observe(Standing next, Instant now) {
        if (runningSince.isPresent() && !(next.complete() && taskIds(next).equals(taskIds(standing)))) {
            runningSince = Optional.empty();
            failedVerifications += lastFailedTaskId(next).equals(lastFailedTaskId(standing)) ? 0 : 1;
        }
        if (runningSince.isEmpty() && next.complete()) {
            runningSince = Optional.of(now);
        }
        standing = next;
        sawUpdate |= next.updating();
        if (rollback.isEmpty() && next.rolledBackAutomatically() && failsOnRollback()) {
            rollback = Optional.of(new Rollback(rollbackReason(), next.lastFailure()));
        }
    }

    private boolean failsOnRollback() {
        return goal == Goal.CHANGED || goal == Goal.UPDATED || goal == Goal.CONVERGED && sawUpdate;
    }

    /**
     * Returns why the update was rolled back. The update message names the cause only while the rollback is in
     * progress, so afterwards the last failed task is used.
     */
    private String rollbackReason() {
        return standing.update() == UpdateState.ROLLBACK_STARTED
                ? standing.service().getUpdateStatus().getMessage()
                : "update rolled back"
                        + standing.lastFailure()
                                .filter(task -> !error(task).isEmpty())
                                .map(task -> " due to failure of " + describe(task) + ": " + error(task))
                                .orElse("");
    }

    private static String error(Task task) {
        return task.getPreStartTimedOut() ? "timed out" : task.getStatus().getErr();
    }

    private static String describe(Task task) {
        String step = PreStartSteps.isStep(task) ? "pre-start step " + task.getPreStartStep() + " in " : "";
        return step + "task " + task.getId();
    }

    /**
     * Tolerates the last failure if that task started and exited with an error, so that the next task decides the
     * result.
     */
    void allowAnotherAttempt() {
        toleratedFailure = standing.lastFailure()
                .filter(task -> task.getStatus().getState() == TaskState.FAILED)
                .filter(task -> TaskStatuses.exitCode(task).isPresent())
                .map(Task::getId);
    }

    ServiceStatus status(Requirements required, Instant now) {
        Duration left = monitorLeft(now);
        return new ServiceStatus(
                standing,
                state(required, left),
                reason(required),
                rollback.isPresent() ? rollback.get().failedTask() : standing.lastFailure(),
                monitor(),
                left,
                failedVerifications > 0);
    }

    private State state(Requirements required, Duration monitorLeft) {
        if (standing.held()) {
            return State.WAITING;
        }
        if (standing.onDemand()) {
            // The command did not start the job's runs, so their results do not count.
            return State.SUCCEEDED;
        }
        if (rollback.isPresent()) {
            boolean rollingBack = standing.updating() && standing.phase() != Phase.STUCK && !standing.waiting();
            return rollingBack ? State.IN_PROGRESS : State.FAILED;
        }
        boolean up = required.healthy() ? standing.complete() : standing.started();
        boolean reached =
                switch (goal) {
                    case TASK_STARTING -> hasTaskAtOrPast(TaskState.STARTING);
                    case TASK_STARTED -> hasTaskAtOrPast(TaskState.RUNNING);
                    case UPDATED -> !standing.updating() && !standing.paused();
                    case CONVERGED -> up && !standing.updating() && !standing.paused();
                    case CHANGED, ROLLED_BACK -> up && !standing.paused();
                    case RUNNING, DEPENDENCY -> up;
                };
        if (reached && (!required.completed() || standing.finished())) {
            return monitorLeft.isZero() ? State.SUCCEEDED : State.VERIFYING;
        }
        if (!reached && hasFailed(required)) {
            return State.FAILED;
        }
        return standing.waiting() ? State.WAITING : State.IN_PROGRESS;
    }

    private boolean hasTaskAtOrPast(TaskState minimumState) {
        return tasks(standing).anyMatch(task -> task.getStatus().getState().getNumber() >= minimumState.getNumber());
    }

    private boolean hasFailed(Requirements required) {
        if (goal == Goal.DEPENDENCY && places(Phase.UNDER_WAY).findAny().isPresent()) {
            // Keep waiting while any slot makes progress, because one running task meets most dependency conditions.
            return false;
        }
        if (standing.paused() || failedVerifications >= MAX_FAILED_VERIFICATIONS) {
            return true;
        }
        if (standing.phase() != Phase.STUCK) {
            return false;
        }
        if (standing.total() == 0) {
            return !required.waitForNode();
        }
        return places(Phase.STUCK).anyMatch(place -> !mayRecover(place.task(), required));
    }

    /** Whether the task of a stuck slot is acceptable, or the slot may still recover within this command. */
    private boolean mayRecover(Task task, Requirements required) {
        if (TaskStatuses.isUnhealthy(task)) {
            return !required.healthy();
        }
        TaskStatus status = task.getStatus();
        if (status.getState() == TaskState.PENDING && !status.getErr().isEmpty()) {
            return required.waitForNode();
        }
        return toleratedFailure.isPresent()
                && toleratedFailure.equals(lastFailedTaskId(standing))
                && task.getDesiredState().getNumber() <= TaskState.COMPLETE_VALUE
                && status.getErr().isEmpty();
    }

    private String reason(Requirements required) {
        if (rollback.isPresent()) {
            return rollback.get().reason() + (standing.phase() == Phase.STUCK ? "; " + standing.reason() : "");
        }
        if (!standing.reason().isEmpty()) {
            return standing.reason();
        }
        if (required.completed() && !standing.finished()) {
            return "its tasks are running and have not completed";
        }
        return failedVerifications > 0 ? "its tasks do not keep running" : "";
    }

    private Duration monitor() {
        Duration configured =
                Times.duration(standing.service().getSpec().getUpdate().getMonitor());
        Duration period = configured.isZero() ? DEFAULT_MONITOR : configured;
        return switch (goal) {
            case CHANGED, ROLLED_BACK -> period;
            case RUNNING, CONVERGED -> period.compareTo(DEFAULT_MONITOR) < 0 ? period : DEFAULT_MONITOR;
            case UPDATED, TASK_STARTING, TASK_STARTED, DEPENDENCY -> Duration.ZERO;
        };
    }

    /** Returns the rest of the monitoring period. Completed tasks cannot fail any more, and need no monitoring. */
    private Duration monitorLeft(Instant now) {
        if (runningSince.isEmpty() || standing.job() || standing.finished() && standing.total() > 0) {
            return Duration.ZERO;
        }
        Instant since = runningSince.get();
        if (goal == Goal.RUNNING || goal == Goal.CONVERGED) {
            // Also count the time for which the tasks ran before the command began.
            Instant lastStart = tasks(standing)
                    .map(SlotEvaluator::stateSince)
                    .max(Instant::compareTo)
                    .orElse(Instant.EPOCH);
            since = lastStart.isBefore(since) ? lastStart : since;
        }
        Duration left = monitor().minus(Duration.between(since, now));
        return left.isNegative() ? Duration.ZERO : left;
    }

    private Stream<Place> places(Phase phase) {
        return standing.places().stream()
                .filter(place -> place.phase() == phase && (place.counts() || phase == Phase.STUCK));
    }

    private static Stream<Task> tasks(Standing standing) {
        return standing.places().stream().filter(Place::counts).map(Place::task);
    }

    private static Set<String> taskIds(Standing standing) {
        return tasks(standing).map(Task::getId).collect(Collectors.toSet());
    }

    private static Optional<String> lastFailedTaskId(Standing standing) {
        return standing.lastFailure().map(Task::getId);
    }
}
