package org.skep.orchestrator.restart;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.orchestrator.plan.Slot;
import org.skep.orchestrator.plan.SlotKey;
import org.skep.orchestrator.plan.TaskStates;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus.Reason;
import org.skep.protocol.Times;
import org.skep.rules.volume.Sources;
import org.skep.store.Change;
import org.skep.store.Kind;
import org.skep.store.Store;
import org.skep.store.View;
import org.skep.store.loop.Batches;
import org.skep.store.loop.Reconciler;
import org.skep.store.loop.Timers;

/**
 * Starts tasks with the desired state READY once the restart delay has elapsed and the old tasks being replaced have
 * stopped. All state is stored in the tasks, so a new leader can continue.
 */
public final class DelayedStartReconciler implements Reconciler {

    private static final Duration MIN_STOP_TIMEOUT = Duration.ofSeconds(60);
    /** The time that stopping a task takes in addition to its grace period. */
    private static final Duration STOP_MARGIN = Duration.ofSeconds(10);

    private final Store store;
    private final Map<String, PendingStart> pendingStarts = new HashMap<>();
    private final Map<String, String> successorByPredecessor = new HashMap<>();
    private Timers timers;

    public DelayedStartReconciler(Store store) {
        this.store = store;
    }

    /**
     * The conditions that a task waits for. An elapsed timeout is recorded as a flag, so that it stays elapsed if the
     * clock is set back.
     */
    private static final class PendingStart {
        private final Set<String> predecessors;
        private boolean delayElapsed;
        private boolean stopTimedOut;

        private PendingStart(Set<String> predecessors) {
            this.predecessors = predecessors;
        }
    }

    @Override
    public void attach(Timers clock) {
        timers = clock;
    }

    @Override
    public void resync(View view) throws InterruptedException {
        pendingStarts.clear();
        successorByPredecessor.clear();
        trackReadyTasks(view, view.tasks().all());
    }

    @Override
    public void changed(View view, List<Change> changes) throws InterruptedException {
        Set<String> affected = new LinkedHashSet<>();
        List<Task> untrackedTasks = new ArrayList<>();
        for (Change change : changes) {
            if (change.kind() == Kind.NODE) {
                affected.addAll(pendingStarts.keySet());
            } else if (change.kind() == Kind.TASK) {
                if (pendingStarts.containsKey(change.id())) {
                    affected.add(change.id());
                } else if (!change.deleted()) {
                    untrackedTasks.add((Task) change.after());
                }
                String successor = successorByPredecessor.get(change.id());
                if (successor != null) {
                    affected.add(successor);
                }
            }
        }
        startEligible(view, affected);
        trackReadyTasks(view, untrackedTasks);
    }

    private void trackReadyTasks(View view, Collection<Task> tasks) throws InterruptedException {
        List<String> waiting = new ArrayList<>();
        for (Task task : tasks) {
            if (task.getDesiredState() == TaskState.READY) {
                view.services()
                        .get(task.getServiceId())
                        .map(service -> Slot.allTasks(service, view, SlotKey.of(task, service)))
                        .ifPresent(slotTasks -> track(task, slotTasks));
                waiting.add(task.getId());
            }
        }
        startEligible(view, waiting);
    }

    private void track(Task task, Stream<Task> slotTasks) {
        List<Task> oldTasks =
                slotTasks.filter(other -> !TaskStates.isActive(other)).toList();
        Set<String> predecessors = oldTasks.stream().map(Task::getId).collect(Collectors.toSet());
        PendingStart entry = new PendingStart(predecessors);
        pendingStarts.put(task.getId(), entry);
        predecessors.forEach(predecessor -> successorByPredecessor.put(predecessor, task.getId()));
        scheduleAt(Times.instant(task.getCrashLoop().getNextTry()), task.getId(), () -> entry.delayElapsed = true);
        if (!predecessors.isEmpty()) {
            scheduleAt(
                    TaskStates.createdAt(task).plus(stopTimeout(oldTasks)),
                    task.getId(),
                    () -> entry.stopTimedOut = true);
        }
    }

    /**
     * Returns how long a replacement task waits for the old tasks, which is at least as long as the old tasks may take
     * to stop.
     */
    public static Duration stopTimeout(List<Task> oldTasks) {
        return oldTasks.stream()
                .map(task -> Times.duration(task.getSpec().getContainer().getStopGracePeriod())
                        .plus(STOP_MARGIN))
                .reduce(MIN_STOP_TIMEOUT, (one, other) -> one.compareTo(other) > 0 ? one : other);
    }

    private void scheduleAt(Instant moment, String taskId, Runnable action) {
        Duration delay = Duration.between(timers.now(), moment);
        if (delay.isNegative() || delay.isZero()) {
            action.run();
            return;
        }
        timers.after(delay, () -> {
            action.run();
            startEligible(store.view(), List.of(taskId));
        });
    }

    private void startEligible(View view, Collection<String> candidates) throws InterruptedException {
        List<String> toStart = new ArrayList<>();
        for (String id : candidates) {
            PendingStart entry = pendingStarts.get(id);
            if (entry == null) {
                continue;
            }
            Task task = view.tasks().get(id).orElse(null);
            if (task == null || task.getDesiredState() != TaskState.READY) {
                untrack(id, entry);
            } else if (entry.delayElapsed
                    && (TaskStates.hasEnded(task) || predecessorsStoppedOrTimedOut(entry, view))) {
                untrack(id, entry);
                toStart.add(id);
            }
        }
        Batches.update(
                store,
                toStart,
                (tx, id) -> tx.tasks()
                        .get(id)
                        .filter(task -> task.getDesiredState() == TaskState.READY)
                        .ifPresent(task -> tx.update(TaskStates.withStartRequested(task))));
    }

    private void untrack(String id, PendingStart entry) {
        pendingStarts.remove(id);
        entry.predecessors.forEach(predecessor -> successorByPredecessor.remove(predecessor, id));
    }

    private boolean predecessorsStoppedOrTimedOut(PendingStart entry, View view) {
        // Two writers could damage the data, so the wait for a writer has no limit. Open requests have their own limit.
        return entry.predecessors.stream()
                .flatMap(id -> view.tasks().get(id).stream())
                .allMatch(task -> TaskStates.hasReleasedSlot(task, view)
                        || entry.stopTimedOut
                                && !new Sources(view).writesData(task)
                                && task.getStatus().getReason() != Reason.OPEN_REQUESTS);
    }
}
