package org.skep.orchestrator.update;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.orchestrator.plan.ServicePlan;
import org.skep.orchestrator.plan.Slot;
import org.skep.orchestrator.plan.SlotKey;
import org.skep.orchestrator.plan.TaskStates;
import org.skep.orchestrator.restart.DelayedStartReconciler;
import org.skep.orchestrator.restart.RestartSupervisor;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.rules.CheckedUpdates;
import org.skep.rules.Outdated;
import org.skep.rules.placement.Replacement;
import org.skep.rules.placement.UpdateReplacement;

/**
 * Computes the next step of a rolling update. The step is derived from the stored tasks each time, so any leader can
 * continue the update.
 */
final class RollingUpdate {

    private final ServicePlan plan;
    private final UpdateSettings settings;
    private final List<SlotUpdate> waiting = new ArrayList<>();
    private final List<SlotUpdate> started = new ArrayList<>();

    RollingUpdate(ServicePlan plan, UpdateProgress progress) {
        this.plan = plan;
        this.settings = progress.settings();
        progress.slots().forEach(slot -> (slot.started() ? started : waiting).add(slot));
        if (CheckedUpdates.isUnpromoted(plan.service())) {
            // Until the promotion, the update consists of the slots of the canaries.
            int missing = Math.max(0, CheckedUpdates.canaries(plan.service().getSpec()) - started.size());
            waiting.subList(Math.min(missing, waiting.size()), waiting.size()).clear();
        } else {
            ignoreEarlierShortage();
        }
    }

    /**
     * As many slots may lack a node as before the update. They need not be the same slots, because any pending task can take
     * the room of an old task. The update of a service that runs nowhere must still start a task.
     */
    private void ignoreEarlierShortage() {
        List<SlotUpdate> pending =
                started.stream().filter(SlotUpdate::lacksNode).toList();
        if (!pending.isEmpty() && pending.size() < started.size() + waiting.size()) {
            long shortage = started.stream()
                            .filter(slot -> slot.wasIdle(plan.service()))
                            .count()
                    + countAddedReplicas();
            Set<SlotKey> ignored = pending.stream()
                    .limit(shortage)
                    .map(slot -> slot.slot().key())
                    .collect(Collectors.toSet());
            started.removeIf(slot -> ignored.contains(slot.slot().key()));
        }
    }

    /** Counts the new tasks that have a node and replace no task. */
    private long countAddedReplicas() {
        Set<SlotKey> replaced = started.stream().map(slot -> slot.slot().key()).collect(Collectors.toSet());
        Service service = plan.service();
        return plan.view().tasks().ofService(service.getId()).stream()
                .filter(task -> service.getSpec().hasReplicated()
                        && TaskStates.isActive(task)
                        && !TaskStates.isUnassigned(task))
                .filter(task -> task.getSpecVersion().equals(service.getSpecVersion())
                        && !replaced.contains(SlotKey.of(task, service)))
                .count();
    }

    /** Returns whether a service without an update in progress needs one. */
    boolean isNeeded() {
        return !waiting.isEmpty()
                || !plan.service().hasUpdateStatus() && started.stream().anyMatch(SlotUpdate::dirty);
    }

    /** Returns the latest failed task if the failures exceed the maximum failure ratio. */
    Optional<Task> findExcessFailure() {
        List<Task> failed =
                started.stream().flatMap(slot -> slot.failure().stream()).toList();
        boolean tooMany = (float) failed.size() / (started.size() + waiting.size()) > settings.maxFailureRatio();
        return tooMany ? failed.stream().max(Comparator.comparing(TaskStates::statusTime)) : Optional.empty();
    }

    private record Deadline(Task task, Instant moment) {}

    /** Returns a new task that did not reach RUNNING within the maximum wait. */
    Optional<Task> findOverdueTask() {
        return deadlines()
                .filter(deadline -> !plan.now().isBefore(deadline.moment()))
                .map(Deadline::task)
                .findFirst();
    }

    private Stream<Deadline> deadlines() {
        return settings.maxWait().stream()
                .flatMap(wait -> started.stream()
                        .filter(slot -> slot.finishedAt().isEmpty())
                        .flatMap(slot -> slot.startingTask().stream()
                                .map(task -> new Deadline(
                                        task,
                                        startAllowedAt(task, slot.slot().tasks())
                                                .plus(wait)))));
    }

    /**
     * Returns when the slot's old tasks stopped blocking the new task. For an old task that is still stopping, the end
     * of the stop timeout is used.
     */
    private Instant startAllowedAt(Task task, List<Task> slotTasks) {
        Instant created = TaskStates.createdAt(task);
        List<Task> old =
                slotTasks.stream().filter(other -> !TaskStates.isActive(other)).toList();
        return old.stream()
                .map(other -> TaskStates.hasReleasedSlot(other, plan.view())
                        ? TaskStates.statusTime(other)
                        : created.plus(DelayedStartReconciler.stopTimeout(old)))
                .filter(created::isBefore)
                .max(Comparator.naturalOrder())
                .orElse(created);
    }

    boolean hasWaitingSlots() {
        return !waiting.isEmpty();
    }

    int startedSlots() {
        return started.size();
    }

    /** Returns whether each slot of the update has a new task that is running now. */
    boolean areNewTasksRunning() {
        return waiting.isEmpty()
                && started.stream()
                        .allMatch(slot -> slot.slot().activeTasks().stream()
                                .anyMatch(task ->
                                        RestartSupervisor.isRunningAndUpToDate(task, plan.service(), plan.view())));
    }

    boolean canStartSlot() {
        return hasWaitingSlots() && slotsToStart() > 0;
    }

    private long slotsToStart() {
        long activeCount =
                started.stream().filter(this::countsTowardParallelism).count();
        return settings.parallelism() == 0 ? waiting.size() : Math.max(0, settings.parallelism() - activeCount);
    }

    /** Returns whether all slots are updated and the monitoring period has elapsed. */
    boolean isDone() {
        return waiting.isEmpty()
                && started.stream().noneMatch(this::countsTowardParallelism)
                && !plan.now().isBefore(monitoringEnd());
    }

    private boolean countsTowardParallelism(SlotUpdate slot) {
        return slot.isActive(plan.now(), settings.delay());
    }

    private Instant monitoringEnd() {
        Duration period = settings.delay().plus(settings.finalMonitorPeriod());
        return finishTimes()
                .max(Comparator.naturalOrder())
                .map(last -> last.plus(period))
                .orElse(Instant.MIN);
    }

    private Stream<Instant> finishTimes() {
        return started.stream().flatMap(slot -> slot.finishedAt().stream());
    }

    /** Returns the next time at which the update can advance without any task changing. */
    Optional<Instant> nextDeadline() {
        Stream<Instant> delayEnds = finishTimes().map(finishedAt -> finishedAt.plus(settings.delay()));
        return Stream.of(delayEnds, deadlines().map(Deadline::moment), Stream.of(monitoringEnd()))
                .flatMap(moments -> moments)
                .filter(plan.now()::isBefore)
                .min(Comparator.naturalOrder());
    }

    /**
     * Describes the tasks that the next step would stop. A rollback waits for dependencies only to keep running tasks,
     * because the unmet dependency may be the reason for the rollback.
     *
     * @param startMoreSlots whether to start updating further slots
     */
    Replacement nextReplacement(boolean startMoreSlots) {
        Service service = plan.service();
        long idleSlots =
                waiting.stream().filter(slot -> !slot.slot().isRunning()).count();
        boolean needsDependencies = (hasWaitingSlots() || stopsFirst())
                && (!UpdateStates.isRollingBack(service)
                        || plan.view().tasks().ofService(service.getId()).stream()
                                .anyMatch(task -> TaskStates.isRunning(task)
                                        && !RestartSupervisor.isRunningAndUpToDate(task, service, plan.view())));
        return new UpdateReplacement(
                plan.view(),
                service,
                new UpdateReplacement.Step(
                        waiting.stream()
                                .flatMap(slot -> runningTask(slot.slot()).stream())
                                .toList(),
                        started.stream()
                                .flatMap(slot -> slot.startingTask().stream())
                                .filter(TaskStates::isUnassigned)
                                .toList(),
                        startMoreSlots && canStartSlot()
                                ? OptionalLong.of(Math.max(0, slotsToStart() - idleSlots))
                                : OptionalLong.empty(),
                        settings.startFirst(),
                        idleSlots == 0 && started.stream().noneMatch(this::countsTowardParallelism),
                        needsDependencies),
                settings.maxWait());
    }

    private static Optional<Task> runningTask(Slot slot) {
        return slot.activeTasks().stream().filter(TaskStates::isRunning).findFirst();
    }

    /**
     * Plans the next task changes. Slots without a running task are updated before the others.
     *
     * @param ready the running tasks that may stop
     */
    void advance(boolean startMoreSlots, List<Task> ready) {
        started.stream()
                .filter(slot -> slot.dirty() && slot.startingTask().isPresent())
                .filter(slot -> !settings.startFirst() || mustMakeRoom(slot))
                .forEach(this::stopOld);
        Set<String> readyIds = ready.stream().map(Task::getId).collect(Collectors.toSet());
        waiting.stream()
                .map(SlotUpdate::slot)
                .filter(slot -> runningTask(slot)
                        .map(task -> readyIds.contains(task.getId()))
                        .orElse(true))
                .sorted(Comparator.comparing(Slot::isRunning))
                .limit(startMoreSlots ? slotsToStart() : 0)
                .forEach(this::startSlot);
    }

    /** Returns whether an old task must stop before its replacement can start, although the order is start-first. */
    boolean stopsFirst() {
        return settings.startFirst() && started.stream().anyMatch(this::mustMakeRoom);
    }

    /** No old task stops for a canary. */
    private boolean mustMakeRoom(SlotUpdate slot) {
        return slot.isBlockedByOldTask() && !CheckedUpdates.isUnpromoted(plan.service());
    }

    private void stopOld(SlotUpdate update) {
        update.slot().activeTasks().stream()
                .filter(task -> Outdated.test(task, plan.service(), plan.view().nodes()::get))
                .forEach(task -> plan.setDesiredState(task, TaskState.SHUTDOWN));
    }

    private void startSlot(Slot slot) {
        // A pending old task would take the room that the update frees.
        boolean isPending = !CheckedUpdates.isUnpromoted(plan.service())
                && slot.activeTasks().stream().allMatch(TaskStates::isUnassigned);
        if (settings.startFirst() && !isPending) {
            plan.create(slot.key(), TaskState.RUNNING);
        } else {
            plan.replace(slot.activeTasks(), plan.newTask(slot.key(), TaskState.READY));
        }
    }
}
