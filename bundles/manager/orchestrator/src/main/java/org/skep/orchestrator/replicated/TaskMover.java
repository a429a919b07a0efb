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
import org.skep.orchestrator.update.UpdateStates;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec.Availability;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.placement.Outdated;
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
 * Moves tasks that are marked for rebalancing ({@code Task.relocation}). A replacement starts in the same slot on the
 * target node, and then the marked task stops. If the move fails, the replacement is removed and the marked task keeps
 * running.
 */
public final class TaskMover implements Reconciler {

    private static final Duration MOVE_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration SCHEDULING_TIMEOUT = Duration.ofSeconds(30);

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

        boolean isStarted() {
            return replacement.isPresent();
        }

        boolean isReplacementRunning() {
            return replacement.filter(TaskStates::isRunning).isPresent();
        }

        Instant deadline() {
            Task task = replacement.orElseThrow();
            return TaskStates.createdAt(task).plus(TaskStates.isUnassigned(task) ? SCHEDULING_TIMEOUT : MOVE_TIMEOUT);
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
        List<Move> moves = moves(view);
        List<Move> toFinish = new ArrayList<>();
        List<Move> queued = new ArrayList<>();
        long inProgress = 0;
        for (Move move : moves) {
            if (!isStillValid(move, view) || move.isReplacementRunning() || hasFailed(move, view)) {
                toFinish.add(move);
            } else if (move.isStarted()) {
                inProgress++;
            } else if (!UpdateStates.isInProgress(move.service())) {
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
        Batches.update(store, toFinish, move -> 2, (tx, move) -> finish(tx, move, view));
        Batches.update(store, toStart, (tx, move) -> begin(tx, move, view));
        scheduleWakeup(moves);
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
        moves.sort(Comparator.comparing((Move move) -> TaskStates.createdAt(move.original()))
                .thenComparing(move -> move.original().getSlot()));
        return moves;
    }

    private static Optional<Task> findReplacement(Slot slot, Task markedTask) {
        return slot.activeTasks().stream()
                .filter(task -> !task.getId().equals(markedTask.getId()))
                .filter(task ->
                        task.getNodeId().equals(markedTask.getRelocation().getNodeId()))
                .findFirst();
    }

    private static boolean isStillValid(Move move, View view) {
        Task from = move.original();
        return move.service().getSpec().hasReplicated()
                && isRunningInPlace(from, view)
                && !Outdated.test(from, move.service(), view.nodes()::get)
                && view.nodes()
                        .get(from.getRelocation().getNodeId())
                        .filter(TaskMover::isAvailable)
                        .isPresent();
    }

    private static boolean isRunningInPlace(Task task, View view) {
        return TaskStates.isActive(task) && TaskStates.isRunning(task) && !TaskStates.isDisplaced(task, view);
    }

    private static boolean isAvailable(Node node) {
        return node.getStatus().getState() == NodeStatus.State.READY
                && node.getSpec().getAvailability() == Availability.ACTIVE;
    }

    private boolean hasFailed(Move move, View view) {
        return move.replacement()
                .filter(to -> TaskStates.hasEnded(to)
                        || TaskStates.isDisplaced(to, view)
                        || !timers.now().isBefore(move.deadline()))
                .isPresent();
    }

    private void begin(Transaction tx, Move move, View view) {
        boolean stillMarked = tx.tasks()
                .get(move.original().getId())
                .filter(from -> from.hasRelocation() && isRunningInPlace(from, view))
                .isPresent();
        if (stillMarked && tx.services().get(move.service().getId()).isPresent()) {
            SlotKey slot = SlotKey.of(move.original(), move.service());
            tx.create(
                    TaskFactory.newTask(
                                    TaskFactory.outsideUpdate(move.service()),
                                    slot,
                                    TaskState.RUNNING,
                                    tx,
                                    timers.now())
                            .toBuilder()
                            .setNodeId(move.original().getRelocation().getNodeId())
                            .build());
        }
    }

    /**
     * Clears the mark and keeps one task: the replacement if it is running or the old task cannot stay, otherwise the
     * old task.
     */
    private static void finish(Transaction tx, Move move, View view) {
        Optional<Task> from = tx.tasks().get(move.original().getId());
        boolean keepReplacement =
                move.replacement().filter(to -> !TaskStates.hasEnded(to)).isPresent()
                        && (move.isReplacementRunning() || !isRunningInPlace(move.original(), view));
        from.ifPresent(task -> {
            Task.Builder unmarked = task.toBuilder().clearRelocation();
            if (keepReplacement && TaskStates.isActive(task)) {
                unmarked.setDesiredState(TaskState.SHUTDOWN);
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

    private void scheduleWakeup(List<Move> moves) {
        moves.stream()
                .filter(Move::isStarted)
                .map(Move::deadline)
                .filter(timers.now()::isBefore)
                .min(Comparator.naturalOrder())
                .ifPresent(moment -> wakeup = timers.after(Duration.between(timers.now(), moment), this::advance));
    }
}
