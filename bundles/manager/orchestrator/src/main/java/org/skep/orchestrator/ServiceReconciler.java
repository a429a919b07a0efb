package org.skep.orchestrator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.skep.orchestrator.global.GlobalOrchestrator;
import org.skep.orchestrator.jobs.GlobalJobOrchestrator;
import org.skep.orchestrator.jobs.ReplicatedJobOrchestrator;
import org.skep.orchestrator.plan.DirtyServices;
import org.skep.orchestrator.plan.ModeOrchestrator;
import org.skep.orchestrator.plan.ServicePlan;
import org.skep.orchestrator.plan.Slot;
import org.skep.orchestrator.plan.SlotKey;
import org.skep.orchestrator.plan.TaskStates;
import org.skep.orchestrator.replicated.ReplicatedOrchestrator;
import org.skep.orchestrator.update.UpdateSupervisor;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.ServiceSpec.ModeCase;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.UpdateConfig.UpdateOrder;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.rules.SpecsInUse;
import org.skep.rules.volume.DrainRules;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.Change;
import org.skep.store.Store;
import org.skep.store.TableIndex;
import org.skep.store.View;
import org.skep.store.loop.Batches;
import org.skep.store.loop.Reconciler;
import org.skep.store.loop.Timers;

/** Reconciles the tasks of each changed service with its spec. */
final class ServiceReconciler implements Reconciler {

    /** The number of services that are planned before committing, which is enough to fill a transaction. */
    private static final int SERVICES_PER_BATCH = Batches.CHANGES;

    private static final Duration ROOM_POLL_INTERVAL = Duration.ofSeconds(1);

    private static final TableIndex<Service> GLOBAL = TableIndex.matching(
            service -> service.getSpec().hasGlobal() || service.getSpec().hasGlobalJob());

    private final Store store;
    private final UpdateSupervisor updater;
    private final Map<ModeCase, ModeOrchestrator> orchestratorsByMode = new EnumMap<>(ModeCase.class);
    private final DirtyServices dirty = new DirtyServices();
    private Timers timers;
    private boolean waitingForRoom;

    ServiceReconciler(Store store, UpdateSupervisor updater) {
        this.store = store;
        this.updater = updater;
        orchestratorsByMode.put(ModeCase.REPLICATED, new ReplicatedOrchestrator());
        orchestratorsByMode.put(ModeCase.GLOBAL, new GlobalOrchestrator());
        orchestratorsByMode.put(ModeCase.REPLICATED_JOB, new ReplicatedJobOrchestrator());
        orchestratorsByMode.put(ModeCase.GLOBAL_JOB, new GlobalJobOrchestrator());
    }

    @Override
    public void attach(Timers clock) {
        timers = clock;
        updater.attach(clock);
    }

    @Override
    public void resync(View view) throws InterruptedException {
        updater.clear();
        dirty.clear();
        waitingForRoom = false;
        view.services().all().forEach(service -> dirty.add(service.getId()));
        view.tasks().all().stream().map(Task::getServiceId).distinct().forEach(dirty::add);
        reconcileDirty();
    }

    @Override
    public void changed(View view, List<Change> changes) throws InterruptedException {
        for (Change change : changes) {
            switch (change.kind()) {
                case SERVICE -> dirty.add(change.id());
                case TASK -> taskChanged(view, (Task) change.before(), (Task) change.after());
                case NODE -> nodeChanged(view, change);
                case VOLUME -> volumeChanged(view, (Volume) change.before(), (Volume) change.after());
                default -> {}
            }
        }
        updater.waitingForDependencies().forEach(dirty::add);
        resumeWhenNotFull(view);
        reconcileDirty();
    }

    private void taskChanged(View view, Task before, Task after) {
        if (before != null
                && VolumeUse.isLive(before)
                && (after == null || !VolumeUse.isLive(after))
                && TaskStates.isNodeDrained(before, view)) {
            // Global services leave a drained node after its last replica.
            view.services().by(GLOBAL).stream().forEach(service -> dirty.add(service.getId()));
        }
        if (after == null) {
            // The task was deleted. Only an active task needs a replacement; inactive tasks are deleted routinely by
            // the task reaper.
            if (TaskStates.isActive(before)) {
                dirty.add(before.getServiceId());
            }
            return;
        }
        boolean desiredStateChanged = before != null && before.getDesiredState() != after.getDesiredState();
        boolean stateChanged = before == null
                || before.getStatus().getState() != after.getStatus().getState();
        if (desiredStateChanged && after.getDesiredState() == TaskState.REMOVE) {
            // The retry of a deploy empties slots without changing the service.
            dirty.add(after.getServiceId());
        } else if (stateChanged && TaskStates.isRunning(after)) {
            view.services()
                    .get(after.getServiceId())
                    .filter(ServiceReconciler::waitsForRunningTasks)
                    .ifPresent(service -> dirty.add(service, after));
        } else if (desiredStateChanged
                || stateChanged && TaskStates.hasEnded(after)
                || !after.getStatus().getWaitsFor().isEmpty()) {
            view.services().get(after.getServiceId()).ifPresent(service -> dirty.add(service, after));
        } else if (before != null
                && !before.getStatus().getErr().equals(after.getStatus().getErr())) {
            // The scheduler has rejected the task, or has now found a node.
            view.services()
                    .get(after.getServiceId())
                    .filter(SpecsInUse::isUpdating)
                    .ifPresent(service -> dirty.add(service, after));
        }
    }

    /**
     * Returns whether the service must be reconciled when a task reaches RUNNING. Only updates and start-first
     * replacements depend on that event; ignoring it otherwise avoids reconciling thousands of slots on scale-up.
     */
    private static boolean waitsForRunningTasks(Service service) {
        return SpecsInUse.isUpdating(service) || startsFirst(service.getSpec());
    }

    private static boolean startsFirst(ServiceSpec spec) {
        return spec.getUpdate().getOrder() == UpdateOrder.START_FIRST
                || spec.getRollback().getOrder() == UpdateOrder.START_FIRST;
    }

    private void nodeChanged(View view, Change change) {
        Node before = (Node) change.before();
        Node after = (Node) change.after();
        if (before != null && after != null && isUnchangedForTasks(before, after)) {
            return;
        }
        // Every node's status changes twice after an election, which must not reconcile every slot of the swarm.
        if (before == null || after == null || !differsOnlyInContact(before, after)) {
            for (Task task : view.tasks().onNode(change.id())) {
                view.services().get(task.getServiceId()).ifPresent(service -> dirty.add(service, task));
            }
        }
        view.services().by(GLOBAL).stream().forEach(service -> dirty.add(service.getId()));
    }

    /** Returns whether the node only changed between READY and UNKNOWN. Its tasks stay in both states. */
    private static boolean differsOnlyInContact(Node before, Node after) {
        return before.getStatus().getState() != NodeStatus.State.DOWN
                && after.getStatus().getState() != NodeStatus.State.DOWN
                && before.getStatus().getAddr().equals(after.getStatus().getAddr())
                && isUnchangedForTasks(
                        before.toBuilder().setStatus(after.getStatus()).build(), after);
    }

    private void volumeChanged(View view, Volume before, Volume after) {
        boolean mayStopTasks = before != null
                && after != null
                && (VolumeLocations.stopsTasks(after) && !VolumeLocations.stopsTasks(before)
                        || DrainRules.hasFailed(after) && !DrainRules.hasFailed(before)
                        || after.getSpec().getRelocate() != before.getSpec().getRelocate());
        if (mayStopTasks) {
            for (Task task : new VolumeUse(view).liveTasks(after)) {
                view.services().get(task.getServiceId()).ifPresent(service -> dirty.add(service, task));
            }
        }
    }

    private static boolean isUnchangedForTasks(Node before, Node after) {
        return before.getSpec().equals(after.getSpec())
                && before.getStatus().equals(after.getStatus())
                && before.getDescription().equals(after.getDescription())
                && before.getRole() == after.getRole();
    }

    /** Commits the plans of several services together, so that a stack needs no more Raft entries than one service. */
    private void reconcileDirty() throws InterruptedException {
        for (List<DirtyServices.DirtyService> batch = dirty.poll(SERVICES_PER_BATCH);
                !batch.isEmpty();
                batch = dirty.poll(SERVICES_PER_BATCH)) {
            List<ServicePlan> plans = new ArrayList<>();
            List<Task> orphans = new ArrayList<>();
            for (DirtyServices.DirtyService entry : batch) {
                planService(entry, plans, orphans);
            }
            ServicePlan.commit(store, plans);
            removeOrphans(orphans);
        }
        resumeWhenNotFull(store.view());
    }

    /**
     * Plans leave out tasks while the state is full, so all services are reconciled once it has room again. This polls,
     * because the removal of any kind of object can make room.
     */
    private void resumeWhenNotFull(View view) {
        if (waitingForRoom || !view.capacity().isFull()) {
            return;
        }
        waitingForRoom = true;
        timers.after(ROOM_POLL_INTERVAL, () -> {
            waitingForRoom = false;
            View current = store.view();
            if (!current.capacity().isFull()) {
                current.services().all().forEach(service -> dirty.add(service.getId()));
            }
            reconcileDirty();
        });
    }

    private void planService(DirtyServices.DirtyService entry, List<ServicePlan> plans, List<Task> orphans)
            throws InterruptedException {
        View view = store.view();
        Service service = view.services().get(entry.serviceId()).orElse(null);
        if (service == null) {
            updater.remove(entry.serviceId());
            orphans.addAll(view.tasks().allOfService(entry.serviceId()));
            return;
        }
        ModeOrchestrator mode = orchestratorsByMode.get(service.getSpec().getModeCase());
        if (mode == null) {
            return;
        }
        boolean allSlots = entry.allSlots() || mode.isJob();
        if (allSlots || !reconcileSlots(view, service, entry.slots(), mode)) {
            // The first view lacks the replacements that were just created for single slots.
            View current = store.view();
            reconcile(current, current.services().get(service.getId()).orElse(service), mode, plans)
                    .ifPresent(plans::add);
        }
    }

    /**
     * Reconciles only the given slots.
     *
     * @return false if the whole service must be reconciled instead
     */
    private boolean reconcileSlots(View view, Service service, Set<SlotKey> slots, ModeOrchestrator mode)
            throws InterruptedException {
        ServicePlan plan = ServicePlan.of(view, service, timers.now(), slots);
        if (!plan.slots().values().stream().allMatch(Slot::isFilled)) {
            return false;
        }
        plan.slots().values().forEach(slot -> mode.reconcileSlot(plan, slot));
        plan.commit(store);
        if (plan.isIncomplete()) {
            dirty.add(service.getId());
        }
        return !SpecsInUse.isUpdating(service) || updater.advance(service, slots);
    }

    /**
     * Reconciles the whole service. A rolling update advances only in a pass that plans no other changes.
     *
     * @param uncommitted the plans that will be committed together with the result
     * @return the task changes to commit, if any
     */
    private Optional<ServicePlan> reconcile(
            View view, Service service, ModeOrchestrator mode, List<ServicePlan> uncommitted)
            throws InterruptedException {
        ServicePlan plan = new ServicePlan(view, service, timers.now());
        plan.shareRoomWith(uncommitted);
        mode.reconcile(plan);
        if (!mode.isJob()) {
            if (plan.isEmpty()) {
                updater.advance(service, mode);
            } else {
                dirty.add(service.getId());
            }
        }
        if (plan.isIncomplete() && !(plan.isEmpty() && uncommitted.isEmpty())) {
            // The commit may leave some room, for example if it skips outdated steps.
            dirty.add(service.getId());
        }
        return Optional.of(plan).filter(result -> !result.isEmpty());
    }

    private void removeOrphans(List<Task> orphans) throws InterruptedException {
        List<String> tasks = orphans.stream()
                .filter(task -> !TaskStates.isMarkedForRemoval(task))
                .map(Task::getId)
                .toList();
        Batches.update(
                store,
                tasks,
                (tx, id) -> tx.tasks()
                        .get(id)
                        .filter(task -> !TaskStates.isMarkedForRemoval(task))
                        .ifPresent(task -> tx.update(task.toBuilder()
                                .setDesiredState(TaskState.REMOVE)
                                .build())));
    }
}
