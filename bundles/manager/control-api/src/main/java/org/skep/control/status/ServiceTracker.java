package org.skep.control.status;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.control.status.ServiceStatus.State;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.Times;

/**
 * Evaluates one service against its goal. Tracks the facts that a single status snapshot ({@link ServiceState}) cannot
 * show: whether the tasks keep running, and whether an update was rolled back. A {@link SlotStatus} is the status of one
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
    private ServiceState serviceState;
    private boolean sawUpdate;
    private boolean sawChecks;
    private Optional<Rollback> rollback = Optional.empty();
    private Optional<Instant> runningSince = Optional.empty();
    private int failedVerifications;

    /** The ID of a failed task that does not decide the result, because its replacement may succeed. */
    private Optional<String> toleratedFailure = Optional.empty();

    ServiceTracker(Goal goal, ServiceState first, Instant now) {
        this.goal = goal;
        this.serviceState = first;
        observe(first, now);
        if (tasks(first).anyMatch(task -> task.getStatus().getState() == TaskState.STARTING)) {
            allowAnotherAttempt();
        }
    }

    Goal goal() {
        return goal;
    }

    ServiceState serviceState() {
        return serviceState;
    }

    void observe(ServiceState next, Instant now) {
        if (runningSince.isPresent() && !(next.complete() && taskIds(next).equals(taskIds(serviceState)))) {
            runningSince = Optional.empty();
            failedVerifications += lastFailedTaskId(next).equals(lastFailedTaskId(serviceState)) ? 0 : 1;
        }
        if (runningSince.isEmpty() && next.complete()) {
            runningSince = Optional.of(now);
        }
        serviceState = next;
        sawUpdate |= next.updating();
        sawChecks |= next.checking();
        if (rollback.isEmpty()
                && (next.rolledBackAutomatically() && failsOnRollback() || sawChecks && next.rolledBack())) {
            rollback = Optional.of(new Rollback(next.rollbackReason(), next.lastFailure()));
        }
    }

    private boolean failsOnRollback() {
        return goal == Goal.CHANGED || goal == Goal.UPDATED || goal == Goal.CONVERGED && sawUpdate;
    }

    /**
     * Tolerates the last failure if that task started and exited with an error, so that the next task decides the
     * result.
     */
    void allowAnotherAttempt() {
        toleratedFailure = serviceState
                .lastFailure()
                .filter(task -> task.getStatus().getState() == TaskState.FAILED)
                .filter(task -> TaskStatuses.exitCode(task).isPresent())
                .map(Task::getId);
    }

    ServiceStatus status(Requirements required, Instant now) {
        Duration left = monitorLeft(now);
        return new ServiceStatus(
                serviceState,
                state(required, left),
                reason(required),
                rollback.isPresent() ? rollback.get().failedTask() : serviceState.lastFailure(),
                monitor(),
                left,
                failedVerifications > 0);
    }

    private State state(Requirements required, Duration monitorLeft) {
        if (serviceState.held()) {
            return State.WAITING;
        }
        if (serviceState.onDemand()) {
            // The command did not start the job's runs, so their results do not count.
            return State.SUCCEEDED;
        }
        if (rollback.isPresent()) {
            boolean rollingBack =
                    serviceState.updating() && serviceState.phase() != Phase.STUCK && !serviceState.waiting();
            return rollingBack ? State.IN_PROGRESS : State.FAILED;
        }
        if (serviceState.checking() && goal != Goal.DEPENDENCY) {
            return stateOfCheckedUpdate(required);
        }
        boolean up = required.healthy() ? serviceState.complete() : serviceState.started();
        boolean reached = switch (goal) {
            case TASK_STARTING -> hasTaskAtOrPast(TaskState.STARTING);
            case TASK_STARTED -> hasTaskAtOrPast(TaskState.RUNNING);
            case UPDATED -> !serviceState.updating() && !serviceState.paused();
            case CONVERGED -> up && !serviceState.updating() && !serviceState.paused();
            case CHANGED, ROLLED_BACK -> up && !serviceState.paused() || hasOnlyEarlierShortage();
            case RUNNING, DEPENDENCY -> up;
        };
        if (reached && (!required.completed() || serviceState.finished())) {
            return monitorLeft.isZero() ? State.SUCCEEDED : State.VERIFYING;
        }
        if (!reached && hasFailed(required)) {
            return State.FAILED;
        }
        return serviceState.waiting() ? State.WAITING : State.IN_PROGRESS;
    }

    /** An update completes only if it has caused no shortage. Added replicas are not a part of the update. */
    private boolean hasOnlyEarlierShortage() {
        Service service = serviceState.service();
        return sawUpdate
                && service.getUpdateStatus().hasCompletedAt()
                && serviceState.done() > 0
                && service.getSpec().getReplicated().getReplicas()
                        <= service.getPreviousSpec().getReplicated().getReplicas()
                && tasks(serviceState)
                                .map(Task::getStatus)
                                .filter(status -> status.getState() == TaskState.PENDING
                                        && !status.getErr().isEmpty()
                                        && !status.getHeldBack())
                                .count()
                        == serviceState.total() - serviceState.done();
    }

    /** A command that has changed the service does not wait for a user to promote the canaries. */
    private State stateOfCheckedUpdate(Requirements required) {
        if (serviceState.awaitsPromotion() && goal != Goal.CONVERGED && goal != Goal.UPDATED) {
            return State.SUCCEEDED;
        }
        if (hasFailed(required)) {
            return State.FAILED;
        }
        return serviceState.waiting() ? State.WAITING : State.IN_PROGRESS;
    }

    private boolean hasTaskAtOrPast(TaskState minimumState) {
        return tasks(serviceState)
                .anyMatch(task -> task.getStatus().getState().getNumber() >= minimumState.getNumber());
    }

    private boolean hasFailed(Requirements required) {
        if (goal == Goal.DEPENDENCY && slots(Phase.UNDER_WAY).findAny().isPresent()) {
            // Keep waiting while any slot makes progress, because one running task meets most dependency conditions.
            return false;
        }
        if (serviceState.paused() || failedVerifications >= MAX_FAILED_VERIFICATIONS) {
            return true;
        }
        if (serviceState.phase() != Phase.STUCK) {
            return false;
        }
        if (serviceState.total() == 0) {
            return !required.waitForNode();
        }
        return slots(Phase.STUCK).anyMatch(place -> !mayRecover(place.task(), required));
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
                && toleratedFailure.equals(lastFailedTaskId(serviceState))
                && task.getDesiredState().getNumber() <= TaskState.COMPLETE_VALUE
                && status.getErr().isEmpty();
    }

    private String reason(Requirements required) {
        if (rollback.isPresent()) {
            return rollback.get().reason() + (serviceState.phase() == Phase.STUCK ? "; " + serviceState.reason() : "");
        }
        if (!serviceState.reason().isEmpty()) {
            return serviceState.reason();
        }
        if (required.completed() && !serviceState.finished()) {
            return "its tasks are running and have not completed";
        }
        return failedVerifications > 0 ? "its tasks do not keep running" : "";
    }

    private Duration monitor() {
        Duration configured =
                Times.duration(serviceState.service().getSpec().getUpdate().getMonitor());
        Duration period = configured.isZero() ? DEFAULT_MONITOR : configured;
        return switch (goal) {
            case CHANGED, ROLLED_BACK -> period;
            case RUNNING, CONVERGED -> period.compareTo(DEFAULT_MONITOR) < 0 ? period : DEFAULT_MONITOR;
            case UPDATED, TASK_STARTING, TASK_STARTED, DEPENDENCY -> Duration.ZERO;
        };
    }

    /** Returns the rest of the monitoring period. Completed tasks cannot fail any more, and need no monitoring. */
    private Duration monitorLeft(Instant now) {
        if (runningSince.isEmpty() || serviceState.job() || serviceState.finished() && serviceState.total() > 0) {
            return Duration.ZERO;
        }
        Instant since = runningSince.get();
        Instant lastStart = tasks(serviceState)
                .map(SlotEvaluator::stateSince)
                .max(Instant::compareTo)
                .orElse(Instant.EPOCH);
        Instant changed = Times.instant(serviceState.service().getMeta().getUpdatedAt());
        boolean startedNoTask = lastStart.isBefore(changed) && !serviceState.updating();
        if (lastStart.isBefore(since) && (startedNoTask || goal == Goal.RUNNING || goal == Goal.CONVERGED)) {
            // Also count the time for which the tasks ran before the command began.
            since = lastStart;
        }
        Duration left = monitor().minus(Duration.between(since, now));
        return left.isNegative() ? Duration.ZERO : left;
    }

    private Stream<SlotStatus> slots(Phase phase) {
        return serviceState.slots().stream()
                .filter(place -> place.phase() == phase && (place.counts() || phase == Phase.STUCK));
    }

    private static Stream<Task> tasks(ServiceState serviceState) {
        return serviceState.slots().stream().filter(SlotStatus::counts).map(SlotStatus::task);
    }

    private static Set<String> taskIds(ServiceState serviceState) {
        return tasks(serviceState).map(Task::getId).collect(Collectors.toSet());
    }

    private static Optional<String> lastFailedTaskId(ServiceState serviceState) {
        return serviceState.lastFailure().map(Task::getId);
    }
}
