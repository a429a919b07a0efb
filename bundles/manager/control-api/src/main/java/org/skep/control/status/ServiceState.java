package org.skep.control.status;

import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.protocol.Node;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.ProgramHistory;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Times;
import org.skep.protocol.UpdateStatus;
import org.skep.rules.CheckedUpdates;
import org.skep.rules.OnDemandJobs;
import org.skep.rules.SpecsInUse;
import org.skep.rules.UpdateHolds;

/**
 * Service status: how far a service has converged to its specification. The status depends only on the stored state and
 * the time, so all clients get the same result.
 *
 * @param slots the pre-start step that is in progress, then the slots in order, including slots that await removal or
 *     an update
 * @param running the number of slots with a running task
 * @param done the number of converged slots: running, or completed if the tasks run once; for a job, only completed
 * @param total the desired number of slots
 * @param reason why the service has not converged; empty for a converged service
 * @param lastFailure the task that paused or rolled back the update; otherwise the newest task that failed or is
 *     unhealthy
 */
public record ServiceState(
        Service service,
        List<SlotStatus> slots,
        long running,
        long done,
        long total,
        Phase phase,
        String reason,
        Optional<Task> lastFailure) {

    private static final int MAX_SLOTS_SHOWN = 3;

    public ServiceState {
        slots = List.copyOf(slots);
    }

    /**
     * @param tasks all tasks of the service; with the tasks of pre-start steps, the status also explains those tasks
     * @param nodes finds a node by its ID
     */
    public static ServiceState of(
            Service service, Collection<Task> tasks, Function<String, Optional<Node>> nodes, Instant now) {
        SlotEvaluator evaluator = new SlotEvaluator(service, nodes, now);
        List<SlotStatus> slots = evaluator.evaluate(tasks);
        if (isIdle(service)) {
            // The slots still show the last run, but the job requires no tasks now.
            boolean held = UpdateHolds.isHeld(service);
            Phase idlePhase = held ? Phase.UNDER_WAY : Phase.CONVERGED;
            String idleReason = held ? UpdateHolds.describe(service) : "";
            return new ServiceState(service, slots, 0, 0, 0, idlePhase, idleReason, Optional.empty());
        }
        long running = count(slots, SlotStatus::runs);
        long done = count(slots, place -> place.phase() == Phase.CONVERGED);
        long total = total(service, slots);
        // The phase, reason and last failure are computed by instance methods, so first create an instance without
        // them.
        ServiceState countsOnly =
                new ServiceState(service, slots, running, done, total, Phase.CONVERGED, "", Optional.empty());
        Phase phase = countsOnly.phase(now);
        return new ServiceState(
                service,
                slots,
                running,
                done,
                total,
                phase,
                phase == Phase.CONVERGED ? "" : countsOnly.describeProblem(tasks),
                countsOnly
                        .findTaskThatFailedUpdate(tasks)
                        .or(() -> evaluator.lastFailure(tasks, countsOnly.rolledBackAutomatically())));
    }

    private Optional<Task> findTaskThatFailedUpdate(Collection<Task> tasks) {
        String id = service.getUpdateStatus().getFailedTaskId();
        return paused() || update() == UpdateStatus.UpdateState.ROLLBACK_STARTED
                ? tasks.stream().filter(task -> task.getId().equals(id)).findFirst()
                : Optional.empty();
    }

    private static long count(List<SlotStatus> slots, Predicate<SlotStatus> filter) {
        return slots.stream().filter(SlotStatus::counts).filter(filter).count();
    }

    private static long total(Service service, List<SlotStatus> slots) {
        ServiceSpec spec = service.getSpec();
        boolean updating = SpecsInUse.isUpdating(service);
        return switch (spec.getModeCase()) {
            case REPLICATED -> spec.getReplicated().getReplicas();
            case REPLICATED_JOB -> spec.getReplicatedJob().getTotalCompletions();
            // The nodes that an update has not reached yet need a new task too.
            default ->
                slots.stream()
                        .filter(slot -> slot.counts() || updating && slot.task().getDesiredState() == TaskState.RUNNING)
                        .count();
        };
    }

    static boolean isJob(Service service) {
        return service.getSpec().hasReplicatedJob() || service.getSpec().hasGlobalJob();
    }

    private static boolean isIdle(Service service) {
        return service.getSpec().hasGlobal() && service.getSpec().getStopped()
                || ProgramHistory.isSkipped(service)
                || OnDemandJobs.isOnDemand(service.getSpec())
                        && OnDemandJobs.newestActiveRun(service).isEmpty();
    }

    static boolean isGlobal(Service service) {
        return service.getSpec().hasGlobal() || service.getSpec().hasGlobalJob();
    }

    public String name() {
        return service.getSpec().getAnnotations().getName();
    }

    public boolean job() {
        return isJob(service);
    }

    /** Whether the service is a job that a create, an update or a deploy does not start. */
    public boolean onDemand() {
        return OnDemandJobs.isOnDemand(service.getSpec());
    }

    /** Whether the service is a stopped global service, an on-demand job without an active run, or a job that a rollback has skipped. */
    public boolean idle() {
        return isIdle(service);
    }

    /** Whether the service runs one task on every eligible node. */
    public boolean global() {
        return isGlobal(service);
    }

    /** Whether all tasks are in their desired state. An update may still be monitoring the tasks. */
    public boolean complete() {
        return done == total && (!global() || total > 0 || idle()) && !UpdateHolds.waitsForSteps(service);
    }

    public UpdateStatus.UpdateState update() {
        return service.getUpdateStatus().getState();
    }

    /** Like {@link #complete}, but also accepts containers that keep running although they are unhealthy. */
    public boolean started() {
        long unhealthy = job() ? 0 : count(slots, place -> TaskStatuses.isUnhealthy(place.task()));
        return complete() || unhealthy > 0 && done + unhealthy == total && !UpdateHolds.waitsForSteps(service);
    }

    /** Whether all tasks have completed and none is running. */
    public boolean finished() {
        return complete() && running == 0;
    }

    /** Whether an update or a rollback is in progress. */
    public boolean updating() {
        return SpecsInUse.isUpdating(service);
    }

    /** Whether an update with canaries or checks is in progress. A check can fail the update until its end. */
    public boolean checking() {
        return CheckedUpdates.isInProgress(service);
    }

    /** Whether the update continues only after a user has promoted the canaries. */
    public boolean awaitsPromotion() {
        return CheckedUpdates.awaitsPromotion(service);
    }

    public boolean paused() {
        return update() == UpdateStatus.UpdateState.PAUSED || update() == UpdateStatus.UpdateState.ROLLBACK_PAUSED;
    }

    /**
     * Whether the last update failed and was rolled back automatically. An automatic rollback clears the previous
     * specification, and a manual rollback does not.
     */
    public boolean rolledBackAutomatically() {
        return rolledBack() && !service.hasPreviousSpec();
    }

    /** Whether the last update is or was a rollback. */
    public boolean rolledBack() {
        return SpecsInUse.isRollback(update());
    }

    /** Whether the service keeps its previous revision until the pre-start steps of a dependency have completed. */
    public boolean held() {
        return UpdateHolds.isHeld(service);
    }

    /** Whether the update or a task is held back until a dependency is ready. */
    public boolean waiting() {
        return !waitReason().isEmpty();
    }

    /** Returns why the service is waiting, such as {@code waits until db is healthy}; empty unless {@link #waiting}. */
    public String waitReason() {
        if (held()) {
            return UpdateHolds.describe(service);
        }
        if (updating() && service.getUpdateStatus().getHeldBack()) {
            return service.getUpdateStatus().getMessage().replaceFirst("^update ", "");
        }
        return slots.stream()
                .filter(place -> place.counts() || PreStartSteps.isStep(place.task()))
                .filter(place -> TaskStatuses.waitsForDependency(place.task()))
                .map(place -> place.task().getStatus().getErr())
                .findFirst()
                .orElse("");
    }

    private Phase phase(Instant now) {
        return switch (update()) {
            case PAUSED, ROLLBACK_PAUSED -> Phase.STUCK;
            case UPDATING, ROLLBACK_STARTED -> complete() ? Phase.UNDER_WAY : phaseOfSlots(now);
            default -> complete() ? Phase.CONVERGED : phaseOfSlots(now);
        };
    }

    private Phase phaseOfSlots(Instant now) {
        boolean noEligibleNode = global()
                && total == 0
                && !UpdateHolds.waitsForSteps(service)
                && !now.isBefore(Times.instant(service.getMeta().getUpdatedAt()).plus(SlotEvaluator.PENDING_TIMEOUT));
        return noEligibleNode || slots.stream().anyMatch(place -> place.phase() == Phase.STUCK)
                ? Phase.STUCK
                : Phase.UNDER_WAY;
    }

    private String describeProblem(Collection<Task> tasks) {
        if (held()) {
            return waitReason();
        }
        if (updating() && service.getUpdateStatus().getImage().getPulling()) {
            return "the nodes are pulling the image, and the old tasks keep running";
        }
        String message = service.getUpdateStatus().getMessage();
        return switch (update()) {
            // The update message names a task. Add that task's error.
            case PAUSED, ROLLBACK_PAUSED ->
                Stream.concat(
                                Stream.of(message.isEmpty() ? "the update is paused" : message),
                                findTaskThatFailedUpdate(tasks).stream()
                                        .map(task -> task.getStatus().getErr())
                                        .filter(error -> !error.isEmpty() && !message.contains(error)))
                        .collect(Collectors.joining(": "));
            case UPDATING -> {
                if (service.getUpdateStatus().getHeldBack()
                        || service.getUpdateStatus().getChecks().getCheckpoint().getPendingCount() > 0
                        || awaitsPromotion()) {
                    yield message;
                }
                yield complete() ? "an update is in progress" : describeMissingTasks();
            }
            case ROLLBACK_STARTED -> complete() ? "a rollback is in progress" : describeMissingTasks();
            default -> describeMissingTasks();
        };
    }

    private String describeMissingTasks() {
        if (PreStartSteps.isBlocking(service)) {
            Stream<String> steps = slots.stream()
                    .filter(place -> PreStartSteps.isStep(place.task()))
                    .map(SlotStatus::toString);
            String summary = PreStartSteps.describe(service) + " has not completed";
            return Stream.concat(Stream.of(summary), steps).collect(Collectors.joining("; "));
        }
        if (global() && total == 0) {
            return "no node may run a task of this service";
        }
        Stream<String> slotDescriptions = slots.stream()
                .filter(place -> place.phase() == Phase.STUCK || place.counts() && place.phase() != Phase.CONVERGED)
                .sorted(Comparator.comparing(SlotStatus::phase).reversed())
                .limit(MAX_SLOTS_SHOWN)
                .map(SlotStatus::toString);
        String count = done + " of " + total + (job() ? " tasks have completed" : " tasks are running");
        return Stream.concat(Stream.of(count), slotDescriptions).collect(Collectors.joining("; "));
    }

    /**
     * Returns why the update was rolled back. The update message names the cause only while the rollback is in
     * progress, so afterwards the last failed task is used.
     */
    public String rollbackReason() {
        String failure = service.getUpdateStatus().getFailure();
        if (!failure.isEmpty()) {
            return "update rolled back because " + failure;
        }
        return update() == UpdateStatus.UpdateState.ROLLBACK_STARTED
                ? service.getUpdateStatus().getMessage()
                : "update rolled back"
                        + lastFailure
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
}
