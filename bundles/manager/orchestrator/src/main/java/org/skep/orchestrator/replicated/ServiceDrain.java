package org.skep.orchestrator.replicated;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.orchestrator.plan.RestartRules;
import org.skep.orchestrator.plan.ServicePlan;
import org.skep.orchestrator.plan.Slot;
import org.skep.orchestrator.plan.SlotKey;
import org.skep.orchestrator.plan.TaskStates;
import org.skep.orchestrator.restart.RestartSupervisor;
import org.skep.orchestrator.update.UpdateSettings;
import org.skep.protocol.CheckedUpdates;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Times;
import org.skep.protocol.placement.SlotHealth;
import org.skep.protocol.placement.SlotHealthRules;
import org.skep.store.SpecsInUse;
import org.skep.store.StartOrder;
import org.skep.store.Store;
import org.skep.store.View;
import org.skep.store.loop.Batches;
import org.skep.store.volume.DrainRules;

/** The next step of the drains of one service. The step is derived from the stored tasks, so any leader can continue. */
final class ServiceDrain {

    private final ServicePlan plan;
    private final UpdateSettings settings;
    private final SlotHealthRules slotHealth;

    /** The tasks that are still to be moved, in the order of their slots. */
    private final List<Task> remaining;

    ServiceDrain(ServicePlan plan) {
        this.plan = plan;
        settings = UpdateSettings.configured(plan.service().getSpec());
        slotHealth = new DrainRules(plan.view()).slotHealth(plan.now());
        remaining = activeTasks()
                .filter(task -> TaskStates.isNodeDrained(task, plan.view())
                        && TaskMover.isRunningInPlace(task, plan.view())
                        && new DrainRules(plan.view()).movesInUpdateOrder(task))
                .toList();
    }

    /** @param nodesSettled whether a task that the scheduler has rejected is known to fit on no node */
    void advance(Store store, boolean nodesSettled) throws InterruptedException {
        if (nodesSettled && activeTasks().anyMatch(this::fitsNowhere)) {
            remaining.forEach(this::stop);
        } else {
            remaining.stream().filter(this::stopsAtOnce).forEach(this::stop);
            List<Task> waiting = remaining.stream()
                    .filter(task -> !stopsAtOnce(task) && !isBeingReplaced(task))
                    .toList();
            if (settings.startFirst()) {
                startReplacements(store, waiting);
            } else {
                stopNextTasks(store, waiting, nodesSettled);
            }
        }
        plan.commit(store);
    }

    private Stream<Task> activeTasks() {
        return plan.slots().values().stream().flatMap(slot -> slot.activeTasks().stream());
    }

    /** A task of another revision, or with the data of another slot, says nothing about the remaining tasks. */
    private boolean fitsNowhere(Task task) {
        return slotHealth.isUnschedulable(task, plan.service())
                && !isOnTrial(task)
                && !new DrainRules(plan.view()).needsData(task);
    }

    /** The old task of a canary's slot keeps serving. A task without restarts gets no replacement to wait for. */
    private boolean stopsAtOnce(Task task) {
        return CheckedUpdates.isCanary(task, plan.service()) || !RestartRules.shouldRestart(task, slotOf(task));
    }

    /** Returns whether the task belongs to a waiting or paused update, which replaces no old tasks now. */
    private boolean isOnTrial(Task task) {
        return SpecsInUse.keepsOldTasks(plan.service())
                && task.getSpecVersion().equals(plan.service().getSpecVersion());
    }

    /** Returns whether a move or an update has already started another task in the slot. */
    private boolean isBeingReplaced(Task task) {
        return task.hasRelocation()
                || slotOf(task).activeTasks().stream().anyMatch(other -> !other.equals(task) && !isOnTrial(other));
    }

    private void startReplacements(Store store, List<Task> waiting) throws InterruptedException {
        List<Task> ready = waiting.stream()
                .filter(task -> !plan.now()
                        .isBefore(Times.instant(task.getDrainFailure().getRetryAt())))
                .toList();
        long unfinished = remaining.stream().filter(this::isBeingReplaced).count() + waiting.size() - ready.size();
        Batches.update(store, next(ready, unfinished), task -> 2, (tx, task) -> {
            if (isUnchanged(tx, task)) {
                TaskMover.beginDrainMove(tx, task, plan.service(), plan.now());
            }
        });
    }

    /** Every unavailable slot counts, so that a drain never stops the last tasks that work. */
    private void stopNextTasks(Store store, List<Task> waiting, boolean nodesSettled) throws InterruptedException {
        Set<SlotKey> waitingSlots =
                waiting.stream().map(task -> slotOf(task).key()).collect(Collectors.toSet());
        List<SlotHealth> unavailable = plan.slots().values().stream()
                .filter(slot -> !waitingSlots.contains(slot.key()))
                .filter(slot -> !slot.activeTasks().isEmpty() || wasOnDrainedNode(slot))
                .map(slot -> slotHealth.of(plan.service(), slot.tasks()))
                .filter(health -> health.state() != SlotHealth.State.HEALTHY)
                .toList();
        // A replacement could not start before its dependencies.
        Optional<String> dependency = new StartOrder(plan.view())
                .obstacle(plan.service().getId())
                .filter(obstacle -> !(nodesSettled && slotHealth.dependsOnServiceWithoutNode(plan.service())));
        List<Task> next = dependency.isPresent() ? List.of() : next(waiting, unavailable.size());
        next.forEach(this::stop);
        String error = unavailable.stream()
                .filter(health -> next.isEmpty())
                .filter(health -> health.state() == SlotHealth.State.FAILED
                        || nodesSettled && health.state() == SlotHealth.State.UNSCHEDULABLE)
                .map(SlotHealth::reason)
                .findFirst()
                .or(() -> dependency
                        .filter(obstacle -> !slotHealth.dependsOnStartingService(plan.service()))
                        .map("the replacement "::concat))
                .orElse("");
        List<Task> outdated = waiting.stream()
                .filter(task -> !task.getDrainFailure().getError().equals(error))
                .toList();
        Batches.update(store, outdated, (tx, task) -> {
            if (isUnchanged(tx, task)) {
                Task.Builder changed = task.toBuilder().clearDrainFailure();
                if (!error.isEmpty()) {
                    changed.getDrainFailureBuilder().setError(error);
                }
                tx.update(changed.build());
            }
        });
    }

    /** A slot that has used up its restarts blocks only the drain that has moved the slot. */
    private boolean wasOnDrainedNode(Slot slot) {
        return slot.tasks().stream()
                .anyMatch(task -> task.getStatus().getState() == TaskState.SHUTDOWN
                        && TaskStates.isNodeDrained(task, plan.view()));
    }

    private List<Task> next(List<Task> tasks, long unfinished) {
        return settings.parallelism() == 0
                ? tasks
                : tasks.stream()
                        .limit(Math.max(0, settings.parallelism() - unfinished))
                        .toList();
    }

    /** A skipped change is repeated in the next step. */
    private boolean isUnchanged(View view, Task task) {
        return view.tasks().get(task.getId()).equals(Optional.of(task))
                && view.services().get(task.getServiceId()).equals(Optional.of(plan.service()));
    }

    private void stop(Task task) {
        RestartSupervisor.replace(plan, slotOf(task), task);
    }

    private Slot slotOf(Task task) {
        return plan.slots().get(SlotKey.of(task, plan.service()));
    }
}
