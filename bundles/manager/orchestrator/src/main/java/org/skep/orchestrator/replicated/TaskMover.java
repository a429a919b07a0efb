package org.skep.orchestrator.replicated;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import org.skep.orchestrator.plan.Slot;
import org.skep.orchestrator.plan.SlotKey;
import org.skep.orchestrator.plan.TaskFactory;
import org.skep.orchestrator.plan.TaskStates;
import org.skep.protocol.DrainFailure;
import org.skep.protocol.LogPosition;
import org.skep.protocol.Relocation;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Times;
import org.skep.rules.NodeRules;
import org.skep.rules.Outdated;
import org.skep.rules.SlotHealthRules;
import org.skep.rules.SpecsInUse;
import org.skep.store.Change;
import org.skep.store.Kind;
import org.skep.store.Store;
import org.skep.store.Transaction;
import org.skep.store.View;
import org.skep.store.loop.Batches;
import org.skep.store.loop.Loop.Timer;
import org.skep.store.loop.Reconciler;
import org.skep.store.loop.Timers;

/**
 * Moves tasks that a rebalancing or a drain has marked ({@code Task.relocation}). A replacement starts in the same slot
 * on another node, and then the marked task stops. If the move fails, the replacement is removed and the marked task
 * keeps running.
 */
public final class TaskMover implements Reconciler {

    private static final Duration MOVE_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration SCHEDULING_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration DRAIN_RETRY_DELAY = Duration.ofMinutes(1);

    private final Store store;
    /** The service ID of each marked task, by task ID. */
    private final Map<String, String> serviceIdByMarkedTask = new LinkedHashMap<>();

    private Timer wakeup;
    private Timers timers;

    public TaskMover(Store store) {
        this.store = store;
    }

    /** A marked task and its replacement, if that has been created. */
    private record Move(Service service, Task original, Optional<Task> replacement) {

        /** A drain creates the replacement together with the mark. */
        boolean isDrain() {
            return original.getRelocation().getNodeId().isEmpty();
        }

        boolean isStarted() {
            return replacement.isPresent();
        }

        boolean hasSucceeded(Instant now) {
            return replacement
                    .filter(task -> TaskStates.isActive(task) && TaskStates.isRunning(task))
                    .filter(task -> !isDrain() || !now.isBefore(deadline()))
                    .isPresent();
        }

        /** Returns when a running replacement has been monitored long enough, or when another replacement times out. */
        Instant deadline() {
            Task task = replacement.orElseThrow();
            if (TaskStates.isRunning(task)) {
                return SlotHealthRules.stableAt(task, service);
            }
            Instant created = TaskStates.createdAt(task);
            return isDrain()
                    ? SlotHealthRules.startDeadline(task, service)
                    : created.plus(TaskStates.isUnassigned(task) ? SCHEDULING_TIMEOUT : MOVE_TIMEOUT);
        }
    }

    @Override
    public void attach(Timers clock) {
        timers = clock;
    }

    @Override
    public void resync(View view) throws InterruptedException {
        serviceIdByMarkedTask.clear();
        wakeup = null;
        for (Task task : view.tasks().all()) {
            trackIfMarked(task);
        }
        advance();
    }

    @Override
    public void changed(View view, List<Change> changes) throws InterruptedException {
        for (Change change : changes) {
            if (change.kind() == Kind.TASK && !change.deleted()) {
                trackIfMarked((Task) change.after());
            }
        }
        Set<String> services = new HashSet<>(serviceIdByMarkedTask.values());
        if (!services.isEmpty() && changes.stream().anyMatch(change -> affects(change, services))) {
            advance();
        }
    }

    private static boolean affects(Change change, Set<String> services) {
        return switch (change.kind()) {
            case NODE -> true;
            case SERVICE -> services.contains(change.id());
            case TASK ->
                services.contains(((Task) (change.deleted() ? change.before() : change.after())).getServiceId());
            default -> false;
        };
    }

    private void trackIfMarked(Task task) {
        if (task.hasRelocation()) {
            serviceIdByMarkedTask.put(task.getId(), task.getServiceId());
        }
    }

    private void advance() throws InterruptedException {
        if (wakeup != null) {
            wakeup.cancel();
            wakeup = null;
        }
        View view = store.view();
        Instant now = timers.now();
        List<Move> moves = moves(view);
        List<Move> toFinish = new ArrayList<>();
        List<Move> queued = new ArrayList<>();
        long inProgress = 0;
        for (Move move : moves) {
            if (!isStillValid(move, view) || move.hasSucceeded(now) || hasFailed(move, view, now)) {
                toFinish.add(move);
            } else if (move.isStarted()) {
                inProgress += move.isDrain() ? 0 : 1;
            } else if (!SpecsInUse.isUpdating(move.service())) {
                queued.add(move);
            }
        }
        List<Move> toStart = new ArrayList<>();
        for (Move move : queued) {
            if (inProgress + toStart.size()
                    < Math.max(1, move.original().getRelocation().getMaxParallel())) {
                toStart.add(move);
            }
        }
        // Finishing a move changes up to two tasks.
        Batches.update(store, toFinish, move -> 2, (tx, move) -> finish(tx, move, view, now));
        Batches.update(store, toStart, (tx, move) -> begin(tx, move, view));
        scheduleWakeup(moves, now);
    }

    /** Returns the moves, oldest task first. */
    private List<Move> moves(View view) {
        Map<String, SortedMap<SlotKey, Slot>> slotsByService = new HashMap<>();
        List<Move> moves = new ArrayList<>();
        for (String id : List.copyOf(serviceIdByMarkedTask.keySet())) {
            Task task = view.tasks().get(id).filter(Task::hasRelocation).orElse(null);
            Service service = task == null
                    ? null
                    : view.services().get(task.getServiceId()).orElse(null);
            if (service == null) {
                serviceIdByMarkedTask.remove(id);
                continue;
            }
            Slot slot = slotsByService
                    .computeIfAbsent(service.getId(), key -> Slot.of(service, view))
                    .get(SlotKey.of(task, service));
            moves.add(new Move(service, task, slot == null ? Optional.empty() : findReplacement(slot, task)));
        }
        moves.sort(Comparator.comparing(Move::original, LogPosition.OLDEST_TASK_FIRST)
                .thenComparingLong(move -> move.original().getSlot()));
        return moves;
    }

    private static Optional<Task> findReplacement(Slot slot, Task markedTask) {
        String id = markedTask.getRelocation().getReplacementId();
        if (!id.isEmpty()) {
            return slot.tasks().stream().filter(task -> task.getId().equals(id)).findFirst();
        }
        return slot.activeTasks().stream()
                .filter(task -> !task.getId().equals(markedTask.getId()))
                .filter(task ->
                        task.getNodeId().equals(markedTask.getRelocation().getNodeId()))
                .findFirst();
    }

    private static boolean isStillValid(Move move, View view) {
        Task from = move.original();
        if (move.isDrain()) {
            return move.isStarted() && isRunningInPlace(from, view) && TaskStates.isNodeDrained(from, view);
        }
        return move.service().getSpec().hasReplicated()
                && isRunningInPlace(from, view)
                && !Outdated.test(from, move.service(), view.nodes()::get)
                && view.nodes()
                        .get(from.getRelocation().getNodeId())
                        .filter(NodeRules::takesNewTasks)
                        .isPresent();
    }

    static boolean isRunningInPlace(Task task, View view) {
        return TaskStates.isActive(task) && TaskStates.isRunning(task) && !TaskStates.isDisplaced(task, view);
    }

    private static boolean hasFailed(Move move, View view, Instant now) {
        return move.replacement()
                .filter(to -> TaskStates.hasEnded(to)
                        || TaskStates.isDisplaced(to, view)
                        || !TaskStates.isActive(to)
                        || !now.isBefore(move.deadline()))
                .isPresent();
    }

    private void begin(Transaction tx, Move move, View view) {
        boolean stillMarked = tx.tasks()
                .get(move.original().getId())
                .filter(from -> from.hasRelocation() && isRunningInPlace(from, view))
                .isPresent();
        if (stillMarked && tx.services().get(move.service().getId()).isPresent()) {
            tx.create(newReplacement(move.original(), move.service(), tx, timers.now()));
        }
    }

    /** Starts to move a task from its drained node to any other node. */
    static void beginDrainMove(Transaction tx, Task task, Service service, Instant now) {
        Task replacement = newReplacement(task, service, tx, now).toBuilder()
                .setDrainedNodeId(task.getNodeId())
                .build();
        tx.create(replacement);
        tx.update(task.toBuilder()
                .setRelocation(Relocation.newBuilder().setReplacementId(replacement.getId()))
                .build());
    }

    private static Task newReplacement(Task task, Service service, View view, Instant now) {
        Service revision = SpecsInUse.revisionOf(task, service);
        return TaskFactory.newTask(revision, SlotKey.of(task, service), TaskState.RUNNING, view, now).toBuilder()
                .setNodeId(task.getRelocation().getNodeId())
                .build();
    }

    /**
     * Clears the mark and keeps one task: the replacement if it is running or the old task cannot stay, otherwise the
     * old task.
     */
    private static void finish(Transaction tx, Move move, View view, Instant now) {
        Optional<Task> from = tx.tasks().get(move.original().getId());
        // A replacement that is bound to a node which cannot take it would wait forever.
        boolean keepReplacement = move.replacement()
                        .filter(to -> !TaskStates.hasEnded(to) && (move.isDrain() || !TaskStates.isUnassigned(to)))
                        .isPresent()
                && (move.hasSucceeded(now) || !isRunningInPlace(move.original(), view));
        from.ifPresent(task -> {
            Task.Builder unmarked = task.toBuilder().clearRelocation();
            if (keepReplacement && TaskStates.isActive(task)) {
                unmarked.setDesiredState(TaskState.SHUTDOWN);
            } else if (move.isDrain() && isStillValid(move, view)) {
                findError(move, now).ifPresent(error -> unmarked.setDrainFailure(failure(error, now)));
            }
            tx.update(unmarked.build());
        });
        if (!keepReplacement) {
            move.replacement()
                    .flatMap(to -> tx.tasks().get(to.getId()))
                    .filter(to -> !TaskStates.isMarkedForRemoval(to))
                    .ifPresent(to -> tx.update(
                            to.toBuilder().setDesiredState(TaskState.REMOVE).build()));
        }
    }

    static DrainFailure failure(String error, Instant now) {
        return DrainFailure.newBuilder()
                .setError(error)
                .setRetryAt(Times.timestamp(now.plus(DRAIN_RETRY_DELAY)))
                .build();
    }

    /** Returns empty if the replacement has only lost its node, so that another node can be tried at once. */
    private static Optional<String> findError(Move move, Instant now) {
        Task task = move.replacement().orElseThrow();
        String reason = SlotHealthRules.reason(task);
        if (TaskStates.exitedOnItsOwn(task)) {
            return Optional.of("the replacement failed: " + reason);
        }
        return Optional.of("the replacement did not start in time: " + reason)
                .filter(error -> !TaskStates.hasEnded(task) && !now.isBefore(move.deadline()));
    }

    private void scheduleWakeup(List<Move> moves, Instant now) {
        moves.stream()
                .filter(Move::isStarted)
                .map(Move::deadline)
                .filter(moment -> now.isBefore(moment) && !moment.equals(Instant.MAX))
                .min(Comparator.naturalOrder())
                .ifPresent(moment -> wakeup = timers.after(Duration.between(now, moment), this::advance));
    }
}
