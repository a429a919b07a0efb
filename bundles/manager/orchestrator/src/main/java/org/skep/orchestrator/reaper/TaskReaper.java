package org.skep.orchestrator.reaper;

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.skep.orchestrator.plan.DirtyServices;
import org.skep.orchestrator.plan.Predecessors;
import org.skep.orchestrator.plan.Slot;
import org.skep.orchestrator.plan.TaskStates;
import org.skep.protocol.Cluster;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.rules.OnDemandJobs;
import org.skep.rules.SpecsInUse;
import org.skep.store.Change;
import org.skep.store.Kind;
import org.skep.store.Store;
import org.skep.store.View;
import org.skep.store.loop.Batches;
import org.skep.store.loop.Loop.Timer;
import org.skep.store.loop.Reconciler;
import org.skep.store.loop.Timers;

/** Deletes removed tasks, and ended tasks beyond each slot's task history limit. */
public final class TaskReaper implements Reconciler {

    private static final Duration REAP_DELAY = Duration.ofMillis(250);
    private static final int IMMEDIATE_REAP_THRESHOLD = 1000;
    private static final long DEFAULT_HISTORY_LIMIT = 5;

    private final Store store;
    /**
     * The IDs of tasks that became inactive or orphaned since the last pass. Only such a change can make a task
     * deletable.
     */
    private final Set<String> dirtyTasks = new LinkedHashSet<>();
    /** Services whose whole task history must be checked. */
    private final Set<String> dirtyServices = new LinkedHashSet<>();

    private Timer reapTimer;
    private Timers timers;

    public TaskReaper(Store store) {
        this.store = store;
    }

    @Override
    public void attach(Timers clock) {
        timers = clock;
    }

    @Override
    public void resync(View view) throws InterruptedException {
        dirtyTasks.clear();
        dirtyServices.clear();
        reapTimer = null;
        view.tasks().all().forEach(this::markIfDirty);
        reap();
    }

    @Override
    public void changed(View view, List<Change> changes) throws InterruptedException {
        for (Change change : changes) {
            if (change.kind() == Kind.TASK && !change.deleted()) {
                Task task = (Task) change.after();
                markIfDirty(task);
                // The start of a task releases the predecessor that was kept for its anonymous volumes.
                view.tasks()
                        .get(task.getPredecessorId())
                        .filter(TaskReaper::hasAnonymousVolumes)
                        .ifPresent(this::markIfDirty);
            } else if (change.kind() == Kind.NODE && change.deleted()) {
                view.tasks().onNode(change.id()).forEach(this::markIfDirty);
            } else if (change.kind() == Kind.SERVICE && updateEnded(change)) {
                dirtyServices.add(change.id());
            } else if (change.kind() == Kind.CLUSTER && historyLimitChanged(change)) {
                view.services().all().forEach(service -> dirtyServices.add(service.getId()));
            }
        }
        if (dirtyTasks.size() >= IMMEDIATE_REAP_THRESHOLD) {
            reap();
        } else if (reapTimer == null && !(dirtyTasks.isEmpty() && dirtyServices.isEmpty())) {
            reapTimer = timers.after(REAP_DELAY, this::reap);
        }
    }

    private void markIfDirty(Task task) {
        if (!TaskStates.isActive(task) || task.getStatus().getState() == TaskState.ORPHANED) {
            dirtyTasks.add(task.getId());
        }
    }

    private static boolean updateEnded(Change change) {
        return change.before() != null
                && change.after() != null
                && SpecsInUse.isUpdating((Service) change.before())
                && !SpecsInUse.isUpdating((Service) change.after());
    }

    private static boolean historyLimitChanged(Change change) {
        return change.before() == null
                || change.after() == null
                || configuredLimit((Cluster) change.before()) != configuredLimit((Cluster) change.after());
    }

    private void reap() throws InterruptedException {
        if (reapTimer != null) {
            reapTimer.cancel();
            reapTimer = null;
        }
        View view = store.view();
        Set<String> toDelete = new LinkedHashSet<>();
        DirtyServices historiesToCheck = new DirtyServices();
        dirtyServices.forEach(historiesToCheck::add);
        for (String id : dirtyTasks) {
            Task task = view.tasks().get(id).orElse(null);
            if (task != null && canDeleteNow(task, view)) {
                toDelete.add(id);
            } else if (task != null) {
                view.services().get(task.getServiceId()).ifPresent(service -> historiesToCheck.add(service, task));
            }
        }
        dirtyTasks.clear();
        dirtyServices.clear();
        for (DirtyServices.DirtyService entry : historiesToCheck.poll(Integer.MAX_VALUE)) {
            toDelete.addAll(excessHistory(entry, view));
        }
        Batches.update(store, List.copyOf(toDelete), (tx, id) -> tx.delete(Kind.TASK, id));
    }

    /**
     * Returns whether the task is an orphan without a service, or is marked for removal and needs no further action
     * from its node.
     */
    private static boolean canDeleteNow(Task task, View view) {
        boolean orphan = task.getServiceId().isEmpty() && task.getStatus().getState() == TaskState.ORPHANED;
        return orphan || TaskStates.isMarkedForRemoval(task) && isFinished(task, view);
    }

    private static List<String> excessHistory(DirtyServices.DirtyService entry, View view) {
        Service service = view.services().get(entry.serviceId()).orElse(null);
        // The progress of an update is derived from the update's tasks, so keep those tasks until the update ends.
        if (service == null || SpecsInUse.isUpdating(service)) {
            return List.of();
        }
        Collection<Slot> slots = entry.allSlots()
                ? Slot.of(service, view).values()
                : entry.slots().stream()
                        .flatMap(key -> Slot.of(service, view, key).stream())
                        .toList();
        // Each run of an on-demand job has its own history, from which its restart attempts are counted.
        boolean hasRuns = OnDemandJobs.isOnDemand(service.getSpec());
        return slots.stream()
                .flatMap(slot -> hasRuns ? slot.byIteration().values().stream() : Stream.of(slot))
                .flatMap(slot -> excessHistory(slot, service, view).stream())
                .toList();
    }

    private static boolean isFinished(Task task, View view) {
        return TaskStates.isUnassigned(task)
                || TaskStates.hasStopped(task)
                || view.nodes().get(task.getNodeId()).isEmpty();
    }

    /** Returns the IDs of the slot's oldest tasks beyond the history limit. */
    private static List<String> excessHistory(Slot slot, Service service, View view) {
        long keep = historyLimit(slot, service, view);
        List<Task> finishedTasks = slot.tasks().stream()
                .filter(task -> !TaskStates.isActive(task) && isFinished(task, view) && !isJobResult(task))
                .toList();
        if (keep < 0 || finishedTasks.size() <= keep) {
            return List.of();
        }
        // A node deletes anonymous volumes with the last task that has them.
        Set<String> predecessors = Predecessors.needed(slot);
        return finishedTasks.stream()
                .limit(finishedTasks.size() - keep)
                .filter(task -> !(hasAnonymousVolumes(task) && predecessors.contains(task.getId())))
                .map(Task::getId)
                .toList();
    }

    private static boolean hasAnonymousVolumes(Task task) {
        return task.getStatus().getAnonymousVolumesCount() > 0;
    }

    /** A job's completed task is kept, because the job would otherwise run again. */
    private static boolean isJobResult(Task task) {
        return TaskStates.isJobTask(task) && task.getStatus().getState() == TaskState.COMPLETE;
    }

    /**
     * Returns how many finished tasks the slot keeps; a negative value means all. Restart attempts are counted from the
     * task history, so the result is at least large enough to enforce the restart limit.
     */
    private static long historyLimit(Slot slot, Service service, View view) {
        // A full state gives up history, so that restarts do not make it grow.
        long configured = view.capacity().isFull()
                ? 0
                : view.cluster().map(TaskReaper::configuredLimit).orElse(DEFAULT_HISTORY_LIMIT);
        if (configured < 0) {
            return configured;
        }
        long maxAttempts = slot.newest().getSpec().getRestart().getMaxAttempts();
        long neededForRestartLimit = maxAttempts == 0 ? 0 : maxAttempts + 1;
        // Keep the last ended task if the slot has no up-to-date task. The ended task is the only record that the slot
        // needs no restart, or that an update already failed in the slot.
        boolean upToDate = slot.activeTasks().stream()
                .anyMatch(task -> task.getSpecVersion().equals(service.getSpecVersion()));
        return Math.max(configured, Math.max(neededForRestartLimit, upToDate ? 0 : 1));
    }

    private static long configuredLimit(Cluster cluster) {
        return cluster.getSpec().hasOrchestration()
                ? cluster.getSpec().getOrchestration().getTaskHistoryRetentionLimit()
                : DEFAULT_HISTORY_LIMIT;
    }
}
