package org.skep.orchestrator.update;

import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Set;
import org.skep.protocol.LogPosition;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.Times;
import org.skep.protocol.UpdateImage;
import org.skep.protocol.UpdateStatus;
import org.skep.protocol.UpdateStatus.UpdateState;
import org.skep.rules.CheckedUpdates;
import org.skep.rules.RollbackTransition;
import org.skep.rules.SpecsInUse;

/**
 * Reads and changes the update status of a service. The Control API sets the status when an update or rollback is
 * requested. This class makes all later transitions.
 */
public final class UpdateStates {

    private static final Set<UpdateState> PAUSED = Set.of(UpdateState.PAUSED, UpdateState.ROLLBACK_PAUSED);

    private static final String IN_PROGRESS_MESSAGE = "update in progress";
    private static final String STOPS_FIRST_NOTE = "; old tasks stop first where new ones fit on no other node";

    private UpdateStates() {}

    public static boolean isPaused(Service service) {
        return PAUSED.contains(service.getUpdateStatus().getState());
    }

    static boolean isRollingBack(Service service) {
        return service.getUpdateStatus().getState() == UpdateState.ROLLBACK_STARTED;
    }

    static boolean hasFailedCheck(Service service) {
        return !isRollingBack(service)
                && !service.getUpdateStatus().getFailure().isEmpty();
    }

    static Service started(Service service, LogPosition now) {
        return service.toBuilder()
                .setUpdateStatus(now.start(UpdateState.UPDATING).setMessage(IN_PROGRESS_MESSAGE))
                .build();
    }

    /** Marks the update as waiting for other services. The old tasks keep running meanwhile. */
    static Service waitingForDependencies(Service service, String reason) {
        return service.toBuilder()
                .setUpdateStatus(service.getUpdateStatus().toBuilder()
                        .setMessage("update " + reason)
                        .setHeldBack(true))
                .build();
    }

    static Service withImage(Service service, UpdateImage image, String failure) {
        UpdateStatus.Builder status = service.getUpdateStatus().toBuilder().setImage(image);
        return service.toBuilder()
                .setUpdateStatus(failure.isEmpty() ? status : status.setFailure(failure))
                .build();
    }

    static Service resumed(Service service) {
        UpdateStatus status = service.getUpdateStatus();
        Service resumed = service.toBuilder()
                .setUpdateStatus(status.toBuilder()
                        .setMessage(IN_PROGRESS_MESSAGE)
                        .clearHeldBack()
                        .clearStopsFirst())
                .build();
        return status.hasChecks() ? CheckedUpdates.with(resumed, status.getChecks()) : resumed;
    }

    static Service withStopsFirstNote(Service service) {
        UpdateStatus status = service.getUpdateStatus();
        return service.toBuilder()
                .setUpdateStatus(status.toBuilder()
                        .setMessage(status.getMessage() + STOPS_FIRST_NOTE)
                        .setStopsFirst(true))
                .build();
    }

    static Service completed(Service service, Instant now) {
        boolean rollback = isRollingBack(service);
        return service.toBuilder()
                .setUpdateStatus(service.getUpdateStatus().toBuilder()
                        .setState(rollback ? UpdateState.ROLLBACK_COMPLETED : UpdateState.COMPLETED)
                        .setCompletedAt(Times.timestamp(now))
                        .clearChecks()
                        .clearImage()
                        .setMessage(rollback ? "rollback completed" : "update completed"))
                .build();
    }

    static Service pausedByFailure(Service service, Task failed) {
        return withFailedTask(
                pausedWithReason(service, "due to failure or early termination of task " + failed.getId()), failed);
    }

    /** Also pauses a new service, which has no update in progress, so that the failure is reported in the same way. */
    static Service pausedByPreStart(Service service, Task failed, LogPosition now) {
        Service updating = SpecsInUse.isUpdating(service) ? service : started(service, now);
        return withFailedTask(pausedWithReason(updating, describeFailure(failed)), failed);
    }

    /**
     * Describes the failure that caused a rollback. The message includes the task's error, because the rollback
     * replaces the failed task.
     */
    static String describeFailure(Task failed) {
        TaskStatus status = failed.getStatus();
        String error = status.getState() == TaskState.COMPLETE ? "task: exited with code 0" : status.getErr();
        String cause = PreStartSteps.isStep(failed)
                ? "because pre-start step " + failed.getPreStartStep() + " failed in task "
                : "due to failure or early termination of task ";
        return cause + failed.getId() + (error.isEmpty() ? "" : ": " + error);
    }

    static Service pausedByTimeout(Service service, Task overdue, Duration limit) {
        TaskStatus status = overdue.getStatus();
        String reason = status.getErr().isEmpty() ? status.getMessage() : status.getErr();
        String cause = "because task " + overdue.getId() + " is not running after " + format(limit)
                + (reason.isEmpty() ? "" : ": " + reason);
        return withFailedTask(pausedWithReason(service, cause), overdue);
    }

    private static Service withFailedTask(Service service, Task failed) {
        return service.toBuilder()
                .setUpdateStatus(service.getUpdateStatus().toBuilder().setFailedTaskId(failed.getId()))
                .build();
    }

    static String format(Duration duration) {
        return duration.toString().substring("PT".length()).toLowerCase(Locale.ROOT);
    }

    static Service pausedWithReason(Service service, String reason) {
        boolean rollback = isRollingBack(service);
        return service.toBuilder()
                .setUpdateStatus(service.getUpdateStatus().toBuilder()
                        .setState(rollback ? UpdateState.ROLLBACK_PAUSED : UpdateState.PAUSED)
                        .setMessage((rollback ? "rollback" : "update") + " paused " + reason))
                .build();
    }

    /** @param failedTaskId empty if no task has caused the rollback */
    static Service rolledBack(Service service, String cause, String failedTaskId, LogPosition now) {
        return RollbackTransition.apply(
                RollbackTransition.discardUpdate(service, service.getPreviousSpec()),
                RollbackTransition.started("update rolled back " + cause, now)
                        .setFailedTaskId(failedTaskId)
                        .setFailure(service.getUpdateStatus().getFailure()));
    }
}
