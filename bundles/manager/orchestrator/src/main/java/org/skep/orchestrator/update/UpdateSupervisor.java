package org.skep.orchestrator.update;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.skep.orchestrator.plan.ModeOrchestrator;
import org.skep.orchestrator.plan.ServicePlan;
import org.skep.orchestrator.plan.SlotKey;
import org.skep.protocol.LogPosition;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.Times;
import org.skep.protocol.UpdateChecks;
import org.skep.protocol.UpdateConfig.FailureAction;
import org.skep.protocol.UpdateImage;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.rules.CheckedUpdates;
import org.skep.rules.Revisions;
import org.skep.rules.SpecsInUse;
import org.skep.rules.UpdateHolds;
import org.skep.rules.placement.ReplacementCheck;
import org.skep.rules.placement.Verdict;
import org.skep.store.Store;
import org.skep.store.Transaction;
import org.skep.store.loop.Loop.Timer;
import org.skep.store.loop.Timers;

/** Starts, advances and completes the rolling updates of services. */
public final class UpdateSupervisor {

    /** Most pulls find the image on the node, and are not worth a write to the store. */
    private static final Duration REPORT_DELAY = Duration.ofSeconds(2);

    private static final Duration SLOW_POLL_INTERVAL = Duration.ofSeconds(1);

    /** The same deploy may make room by changing other services, and Docker's client sends those changes one by one. */
    private static final Duration ROOM_TIMEOUT = Duration.ofSeconds(5);

    private final Store store;

    private final PendingChecks replacementChecks;
    private final Map<String, UpdateProgress> inProgress = new HashMap<>();
    private final Map<String, Timer> wakeups = new HashMap<>();
    private final Set<String> waitingForDependencies = new HashSet<>();
    private Timers timers;

    public UpdateSupervisor(Store store, NodeRequestBroker broker) {
        replacementChecks = new PendingChecks(broker);
        this.store = store;
    }

    public void attach(Timers clock) {
        timers = clock;
    }

    public void clear() {
        inProgress.clear();
        replacementChecks.serviceIds().forEach(replacementChecks::cancel);
        wakeups.clear();
        waitingForDependencies.clear();
    }

    public void remove(String serviceId) {
        inProgress.remove(serviceId);
        if (store.view()
                .services()
                .get(serviceId)
                .filter(SpecsInUse::isUpdating)
                .isEmpty()) {
            replacementChecks.cancel(serviceId);
        }
        waitingForDependencies.remove(serviceId);
        cancelWakeup(serviceId);
    }

    private void cancelWakeup(String serviceId) {
        Timer wakeup = wakeups.remove(serviceId);
        if (wakeup != null) {
            wakeup.cancel();
        }
    }

    /**
     * Advances the update after changes in the given slots.
     *
     * @return false if the whole service must be reconciled
     */
    public boolean advance(Service service, Set<SlotKey> slots) throws InterruptedException {
        UpdateProgress progress = inProgress.get(service.getId());
        if (progress == null || !progress.isCurrentFor(service) || UpdateHolds.waitsForSteps(service)) {
            return false;
        }
        progress.refresh(store.view(), slots);
        step(progress);
        return true;
    }

    /** Starts or advances the update after checking all slots. */
    public void advance(Service service, ModeOrchestrator mode) throws InterruptedException {
        remove(service.getId());
        if (UpdateStates.isPaused(service) || UpdateHolds.waitsForSteps(service)) {
            return;
        }
        ServicePlan plan = new ServicePlan(store.view(), service, timers.now());
        if (SpecsInUse.isUpdating(service)) {
            UpdateProgress progress = new UpdateProgress(plan, mode);
            inProgress.put(service.getId(), progress);
            step(progress);
        } else if (hasDirtySlot(plan) && new RollingUpdate(plan, new UpdateProgress(plan, mode)).isNeeded()) {
            updateService(
                    service, (tx, current) -> UpdateStates.started(current, new LogPosition(tx.index(), plan.now())));
        }
    }

    private static boolean hasDirtySlot(ServicePlan plan) {
        return plan.slots().values().stream().anyMatch(slot -> slot.isDirty(plan.service(), plan.view()));
    }

    private void step(UpdateProgress progress) throws InterruptedException {
        Service service = progress.service();
        cancelWakeup(service.getId());
        // The plan loads no slots, because the update reads them from the cached progress.
        ServicePlan plan = ServicePlan.of(store.view(), service, timers.now(), Set.of());
        RollingUpdate update = new RollingUpdate(plan, progress);
        Optional<Task> failure = update.findExcessFailure();
        Optional<Task> overdue = update.findOverdueTask();
        UpdateChecks checks = service.getUpdateStatus().getChecks();
        UpdateChecks nextChecks =
                service.getUpdateStatus().hasChecks() ? Checkpoints.next(service, update, plan.now()) : checks;
        boolean checksPassed = checks.getCheckpoint().getPendingCount() == 0;
        if (service.getUpdateStatus().getImage().getMissing()) {
            // The failure action "continue" would stop every working task, so that action also pauses.
            String cause = "because " + service.getUpdateStatus().getFailure();
            applyFailureAction(progress, cause, "", current -> UpdateStates.pausedWithReason(current, cause));
        } else if (failure.isPresent() && progress.settings().onFailure() != FailureAction.CONTINUE) {
            Task failed = failure.get();
            applyFailureAction(
                    progress,
                    UpdateStates.describeFailure(failed),
                    failed.getId(),
                    current -> UpdateStates.pausedByFailure(current, failed));
        } else if (UpdateStates.hasFailedCheck(service) && progress.settings().onFailure() != FailureAction.CONTINUE) {
            String cause = "because " + service.getUpdateStatus().getFailure();
            applyFailureAction(progress, cause, "", current -> UpdateStates.pausedWithReason(current, cause));
        } else if (overdue.isPresent()) {
            Duration limit = progress.settings().maxWait().orElseThrow();
            // Read the task again: the task's error may have changed since the last state change.
            updateService(
                    service,
                    (tx, current) -> UpdateStates.pausedByTimeout(
                            current, tx.tasks().get(overdue.get().getId()).orElse(overdue.get()), limit));
        } else if (!nextChecks.equals(checks)) {
            updateService(service, (tx, current) -> CheckedUpdates.with(current, nextChecks));
        } else if (update.isDone() && checksPassed && !CheckedUpdates.isUnpromoted(service)) {
            updateService(service, (tx, current) -> UpdateStates.completed(current, plan.now()));
        } else {
            replaceTasks(plan, progress, update, checksPassed);
        }
    }

    private void replaceTasks(ServicePlan plan, UpdateProgress progress, RollingUpdate update, boolean checksPassed)
            throws InterruptedException {
        Service service = plan.service();
        Verdict verdict = replacementChecks.evaluate(
                plan,
                List.of(service.getSpecVersion(), service.getUpdateStatus().getStartedAt()),
                update.nextReplacement(checksPassed));
        if (!recordPreparation(plan, progress, verdict)) {
            return;
        }
        Optional<String> unmetDependency =
                Optional.of(verdict.reason()).filter(any -> verdict.cause() == Verdict.Cause.DEPENDENCY);
        if (unmetDependency.isEmpty()) {
            update.advance(checksPassed && verdict.isReady(), verdict.tasks());
        }
        plan.commit(store);
        if (verdict.isBlocked()) {
            failUnlessJustStarted(plan, progress, verdict.reason());
            return;
        }
        recordDependencyWait(service, unmetDependency);
        if (update.stopsFirst() && !service.getUpdateStatus().getStopsFirst()) {
            updateService(service, (tx, current) -> UpdateStates.withStopsFirstNote(current));
        }
        progress.refresh(store.view(), plan.affectedSlots());
        // A restarted dependency becomes stable without a change in the store.
        unmetDependency
                .map(any -> plan.now().plus(SLOW_POLL_INTERVAL))
                .or(new RollingUpdate(plan, progress)::nextDeadline)
                .ifPresent(moment -> scheduleWakeup(progress, moment));
    }

    /** Returns whether the nodes are prepared. Otherwise, a timer or a change of the service continues the update. */
    private boolean recordPreparation(ServicePlan plan, UpdateProgress progress, Verdict verdict)
            throws InterruptedException {
        Service service = plan.service();
        UpdateImage stored = service.getUpdateStatus().getImage();
        boolean waits = verdict.isAboutPreparation() && !verdict.isBlocked();
        String error = verdict.isAboutPreparation() && verdict.isBlocked() ? verdict.reason() : "";
        // A new leader keeps the preferred nodes, because no old task may be left to check.
        UpdateImage status = UpdateImage.newBuilder()
                .setPulling(waits && hasLasted(plan, REPORT_DELAY))
                .setMissing(!error.isEmpty())
                .addAllNodeIds(verdict.nodeIds().isEmpty() ? stored.getNodeIdsList() : verdict.nodeIds())
                .build();
        if (!status.equals(stored)) {
            updateService(service, (tx, current) -> UpdateStates.withImage(current, status, error));
            return false;
        }
        if (waits) {
            scheduleWakeup(
                    progress,
                    plan.now().plus(status.getPulling() ? SLOW_POLL_INTERVAL : ReplacementCheck.POLL_INTERVAL));
        }
        return !waits;
    }

    private static boolean hasLasted(ServicePlan plan, Duration duration) {
        return !plan.now()
                .isBefore(Times.instant(plan.service().getUpdateStatus().getStartedAt())
                        .plus(duration));
    }

    private void failUnlessJustStarted(ServicePlan plan, UpdateProgress progress, String obstacle)
            throws InterruptedException {
        Service service = plan.service();
        if (!hasLasted(plan, ROOM_TIMEOUT)) {
            scheduleWakeup(progress, plan.now().plus(SLOW_POLL_INTERVAL));
        } else {
            UpdateImage missing = UpdateImage.newBuilder().setMissing(true).build();
            updateService(service, (tx, current) -> UpdateStates.withImage(current, missing, obstacle));
        }
    }

    private void recordDependencyWait(Service service, Optional<String> unmetDependency) throws InterruptedException {
        if (unmetDependency.isPresent()) {
            waitingForDependencies.add(service.getId());
        } else {
            waitingForDependencies.remove(service.getId());
        }
        Service updated = unmetDependency
                .map(reason -> UpdateStates.waitingForDependencies(service, reason))
                .orElseGet(() -> service.getUpdateStatus().getHeldBack() ? UpdateStates.resumed(service) : service);
        if (!updated.equals(service)) {
            updateService(
                    service,
                    (tx, current) -> current.toBuilder()
                            .setUpdateStatus(updated.getUpdateStatus())
                            .build());
        }
    }

    /** Returns the IDs of the services whose updates wait for other services. */
    public Set<String> waitingForDependencies() {
        return waitingForDependencies;
    }

    private void applyFailureAction(
            UpdateProgress progress, String cause, String failedTaskId, UnaryOperator<Service> pause)
            throws InterruptedException {
        Service service = progress.service();
        boolean rollBack = progress.settings().onFailure() == FailureAction.ROLLBACK
                && !UpdateStates.isRollingBack(service)
                && service.hasPreviousSpec();
        updateService(
                service,
                (tx, current) ->
                        rollBack ? rolledBack(tx, current, cause, failedTaskId, timers.now()) : pause.apply(current));
    }

    static Service rolledBack(Transaction tx, Service service, String cause, String failedTaskId, Instant now) {
        long targetRevision = Revisions.findOrigin(tx, service, service.getPreviousSpec());
        Service rolledBack = UpdateStates.rolledBack(service, cause, failedTaskId, new LogPosition(tx.index(), now));
        return Revisions.record(tx, rolledBack, Revisions.SWARM, targetRevision);
    }

    /**
     * Changes the service, unless its spec or update status was changed concurrently. Either way the stored service
     * changes, which triggers another reconciliation.
     */
    private void updateService(Service service, BiFunction<Transaction, Service, Service> modification)
            throws InterruptedException {
        store.update(tx -> {
            tx.services()
                    .get(service.getId())
                    .filter(found -> found.getSpecVersion().equals(service.getSpecVersion()))
                    .filter(found -> found.getUpdateStatus().equals(service.getUpdateStatus()))
                    .ifPresent(found -> tx.update(modification.apply(tx, found)));
            return null;
        });
    }

    private void scheduleWakeup(UpdateProgress progress, Instant moment) {
        String id = progress.service().getId();
        Duration delay = Duration.between(timers.now(), moment);
        wakeups.put(id, timers.after(delay, () -> {
            Service service = store.view().services().get(id).orElse(null);
            if (service != null && !advance(service, Set.of())) {
                advance(service, progress.mode());
            }
        }));
    }
}
