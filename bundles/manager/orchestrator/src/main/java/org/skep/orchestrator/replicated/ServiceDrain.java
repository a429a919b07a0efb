package org.skep.orchestrator.replicated;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.orchestrator.plan.RestartRules;
import org.skep.orchestrator.plan.ServicePlan;
import org.skep.orchestrator.plan.Slot;
import org.skep.orchestrator.plan.SlotKey;
import org.skep.orchestrator.plan.TaskStates;
import org.skep.orchestrator.restart.RestartSupervisor;
import org.skep.orchestrator.update.PendingChecks;
import org.skep.orchestrator.update.UpdateSettings;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.TaskState;
import org.skep.protocol.Times;
import org.skep.rules.CheckedUpdates;
import org.skep.rules.NodeRules;
import org.skep.rules.Outdated;
import org.skep.rules.SlotHealthRules;
import org.skep.rules.SpecsInUse;
import org.skep.rules.placement.DrainReplacement;
import org.skep.rules.placement.DrainTurn;
import org.skep.rules.placement.ReplacementCheck;
import org.skep.rules.placement.Verdict;
import org.skep.rules.volume.DrainRules;
import org.skep.store.Store;
import org.skep.store.View;
import org.skep.store.loop.Batches;

/** The next step of the drains of one service. The step is derived from the stored tasks, so any leader can continue. */
final class ServiceDrain {

    private final Store store;
    private final PendingChecks checks;
    private final ServicePlan plan;
    private final Service service;
    private final UpdateSettings settings;
    private final DrainRules rules;

    private final boolean nodesSettled;

    /** The tasks for which the scheduler has found no node. The data of one slot says nothing about other slots. */
    private final List<Task> unschedulable;

    /** @param nodesSettled whether a task that the scheduler has rejected is known to fit on no node */
    ServiceDrain(Store store, PendingChecks checks, ServicePlan plan, boolean nodesSettled) {
        this.checks = checks;
        this.store = store;
        this.plan = plan;
        this.nodesSettled = nodesSettled;
        service = plan.service();
        settings = UpdateSettings.configured(service.getSpec());
        rules = new DrainRules(plan.view());
        SlotHealthRules slotHealth = rules.slotHealth(plan.now());
        unschedulable = activeTasks()
                .filter(task -> nodesSettled && slotHealth.isUnschedulable(task, service) && !rules.needsData(task))
                .toList();
    }

    void advance() throws InterruptedException {
        boolean noOtherNode = nodesSettled && plan.view().nodes().all().stream().noneMatch(NodeRules::takesNewTasks);
        Map<Boolean, List<Task>> byStop = activeTasks()
                .filter(task -> TaskStates.isNodeDrained(task, plan.view())
                        && TaskMover.isRunningInPlace(task, plan.view())
                        && rules.movesInUpdateOrder(task))
                .collect(Collectors.partitioningBy(task -> noOtherNode || stopsAtOnce(task)));
        byStop.get(true).forEach(this::stop);
        List<Task> remaining = byStop.get(false);
        List<Task> waiting =
                remaining.stream().filter(task -> !isBeingReplaced(task)).toList();
        Optional<String> error = settings.startFirst() ? startReplacements(remaining, waiting) : stopNextTasks(waiting);
        plan.commit(store);
        storeError(remaining, error.orElse(""));
    }

    /** Returns the times at which the next step can differ although the state has not changed. Some may have passed. */
    Stream<Instant> deadlines() {
        Stream<Service> dependencies = service.getSpec().getDependsOnList().stream()
                .flatMap(dependency -> plan.view().services().named(dependency.getService()).stream());
        return Stream.concat(Stream.of(service), dependencies)
                .flatMap(owner -> plan.view().tasks().ofService(owner.getId()).stream()
                        .filter(TaskStates::isActive)
                        .flatMap(task -> Stream.of(
                                Times.instant(task.getDrainFailure().getRetryAt()),
                                task.getStatus().getState() == TaskState.RUNNING
                                        ? SlotHealthRules.stableAt(task, owner)
                                        : SlotHealthRules.startDeadline(task, owner))));
    }

    private Stream<Task> activeTasks() {
        return plan.slots().values().stream().flatMap(slot -> slot.activeTasks().stream());
    }

    /** The old task of a canary's slot keeps serving. A task without restarts gets no replacement to wait for. */
    private boolean stopsAtOnce(Task task) {
        return CheckedUpdates.isCanary(task, service)
                || !RestartRules.shouldRestart(task, slotOf(task))
                || fitsNowhere(task);
    }

    /** During an update, an old task may fit on other nodes although its replacement does not. */
    private boolean fitsNowhere(Task task) {
        Service revision = SpecsInUse.revisionOf(task, service);
        return unschedulable.stream().anyMatch(other -> other.getSpecVersion().equals(revision.getSpecVersion()))
                && checkWithoutRequests(task).isReady()
                && replacements(task).allMatch(unschedulable::contains)
                && !(SpecsInUse.isUpdating(service)
                        && Outdated.test(task, revision, plan.view().nodes()::get));
    }

    private Verdict checkWithoutRequests(Task task) {
        return ReplacementCheck.withoutRequests()
                .evaluate(DrainReplacement.forDrain(plan.view(), List.of(task), Optional.empty()), plan.now());
    }

    private boolean isBeingReplaced(Task task) {
        return task.hasRelocation() || replacements(task).findAny().isPresent();
    }

    /** Returns the tasks that a move or an update has started in the slot. A waiting or paused update replaces nothing. */
    private Stream<Task> replacements(Task task) {
        return slotOf(task).activeTasks().stream()
                .filter(other -> !other.equals(task))
                .filter(other -> !SpecsInUse.keepsOldTasks(service)
                        || other.getSpecVersion()
                                .equals(SpecsInUse.revisionOf(task, service).getSpecVersion()));
    }

    /** @return why the remaining tasks cannot move */
    private Optional<String> startReplacements(List<Task> remaining, List<Task> waiting) throws InterruptedException {
        List<Task> ready = waiting.stream().filter(this::isDue).toList();
        List<Task> next = next(ready, remaining.size() - ready.size());
        // The old tasks keep running, but a replacement without its sources would never start or fail.
        if (next.stream().anyMatch(rules::needsData)) {
            next = check(next).map(Verdict::tasks).orElse(List.of());
        } else {
            checks.cancel(service.getId());
        }
        Batches.update(store, next, task -> 2, (tx, task) -> {
            if (isUnchanged(tx, task)) {
                TaskMover.beginDrainMove(tx, task, service, plan.now());
            }
        });
        return remaining.stream()
                .filter(ServiceDrain::hasOwnFailure)
                .map(task -> "the move of task " + TaskNames.of(task) + " has failed")
                .findFirst()
                .or(() -> remaining.stream()
                        .flatMap(this::replacements)
                        .filter(unschedulable::contains)
                        .map(task -> "task " + TaskNames.of(task) + " is pending: " + SlotHealthRules.reason(task))
                        .findFirst())
                .or(() -> remaining.stream()
                        .findFirst()
                        .map(this::checkWithoutRequests)
                        .filter(Verdict::isBlocked)
                        .map(Verdict::reason)
                        .filter(any -> nodesSettled));
    }

    /** @return why the waiting tasks cannot move */
    private Optional<String> stopNextTasks(List<Task> waiting) throws InterruptedException {
        DrainTurn turn = DrainTurn.next(plan.view(), service, waiting, nodesSettled, plan.now());
        check(turn.tasks().stream().filter(this::isDue).toList())
                .ifPresent(verdict -> verdict.tasks()
                        .forEach(task -> RestartSupervisor.replace(plan, slotOf(task), task, verdict.nodeIds())));
        return turn.obstacle();
    }

    private boolean isDue(Task task) {
        return !plan.now().isBefore(Times.instant(task.getDrainFailure().getRetryAt()));
    }

    /** Checks the tasks of one revision, and records a failure in those tasks. Returns empty if no task is due. */
    private Optional<Verdict> check(List<Task> due) throws InterruptedException {
        if (due.isEmpty()) {
            checks.cancel(service.getId());
            return Optional.empty();
        }
        Service revision = SpecsInUse.revisionOf(due.get(0), service);
        List<Task> tasks = due.stream()
                .filter(task -> SpecsInUse.revisionOf(task, service).equals(revision))
                .toList();
        Verdict verdict = checks.evaluate(
                plan, revision.getSpec(), DrainReplacement.forDrain(plan.view(), tasks, settings.maxWait()));
        if (verdict.state() != Verdict.State.WAITING) {
            checks.cancel(service.getId());
        }
        if (verdict.isBlocked() && verdict.isAboutPreparation()) {
            Batches.update(store, tasks, (tx, task) -> {
                if (isUnchanged(tx, task)) {
                    tx.update(task.toBuilder()
                            .setDrainFailure(TaskMover.failure(verdict.reason(), plan.now()))
                            .build());
                }
            });
        }
        return Optional.of(verdict);
    }

    private List<Task> next(List<Task> tasks, long unfinished) {
        return settings.parallelism() == 0
                ? tasks
                : tasks.stream()
                        .limit(Math.max(0, settings.parallelism() - unfinished))
                        .toList();
    }

    /** Such a failure is from the task's own move, image or mounts. */
    private static boolean hasOwnFailure(Task task) {
        return task.getDrainFailure().hasRetryAt();
    }

    private void storeError(List<Task> remaining, String error) throws InterruptedException {
        List<Task> outdated = remaining.stream()
                .filter(task -> !hasOwnFailure(task)
                        && !task.getDrainFailure().getError().equals(error))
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

    /** A skipped change is repeated in the next step. */
    private boolean isUnchanged(View view, Task task) {
        return view.tasks().get(task.getId()).equals(Optional.of(task))
                && view.services().get(service.getId()).equals(Optional.of(service));
    }

    private void stop(Task task) {
        RestartSupervisor.replace(plan, slotOf(task), task, List.of());
    }

    private Slot slotOf(Task task) {
        return plan.slots().get(SlotKey.of(task, service));
    }
}
