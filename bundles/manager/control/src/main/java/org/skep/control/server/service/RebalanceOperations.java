package org.skep.control.server.service;

import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.SkepException;
import org.skep.control.server.ControlMethods;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.MethodBindings;
import org.skep.protocol.Relocation;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.MoveList;
import org.skep.rules.placement.Rebalancer;
import org.skep.rules.placement.Rebalancer.Move;
import org.skep.store.Transaction;
import org.skep.store.View;

/** Gets a rebalancing plan from the scheduler and marks the tasks to move. The orchestrator then moves them. */
@Component
public final class RebalanceOperations implements ControlMethods {

    /** A larger transaction would not fit in one Raft log entry. */
    private static final int MAX_MOVES_PER_TRANSACTION = 500;

    private final ManagerStore store;
    private final AtomicReference<Rebalancer> rebalancer = new AtomicReference<>();

    @Activate
    public RebalanceOperations(@Reference ManagerStore store) {
        this.store = store;
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void bind(Rebalancer service) {
        rebalancer.set(service);
    }

    void unbind(Rebalancer service) {
        rebalancer.compareAndSet(service, null);
    }

    @Override
    public void register(MethodBindings api) {
        api.addList(
                ControlGrpc.getRebalanceMethod(),
                call -> start(call.getDryRun(), call.getMaxParallel()).stream()
                        .map(RebalanceOperations::toProto)
                        .toList(),
                part -> MoveList.newBuilder().addAllMoves(part).build());
    }

    /** Returns the moves in order. A task has a {@code relocation} until the task is moved, or its move has failed. */
    List<Move> start(boolean dryRun, int maxParallel) {
        if (maxParallel < 1) {
            throw SkepException.user(
                    "INVALID_ARGUMENT", maxParallel + " is not a valid number of parallel moves", "at least 1");
        }
        List<Move> plan = plan();
        for (int i = 0; i < plan.size() && !dryRun; i += MAX_MOVES_PER_TRANSACTION) {
            mark(plan.subList(i, Math.min(plan.size(), i + MAX_MOVES_PER_TRANSACTION)), maxParallel);
        }
        return plan;
    }

    private static org.skep.protocol.control.Move toProto(Move move) {
        return org.skep.protocol.control.Move.newBuilder()
                .setTask(move.taskId())
                .setFromNode(move.fromNode())
                .setToNode(move.toNode())
                .build();
    }

    private List<Move> plan() {
        View view = store.view();
        long moving = view.tasks().all().stream()
                .filter(RebalanceOperations::hasPendingMove)
                .count();
        if (moving > 0) {
            throw SkepException.state(
                    "REBALANCING",
                    moving + " tasks of an earlier rebalancing have not moved yet",
                    "wait for the rebalancing to finish");
        }
        Rebalancer present = rebalancer.get();
        if (present == null) {
            throw SkepException.state(
                    "NO_SCHEDULER", "the scheduler is not running on the leader", "see \"bundle ls\" on the leader");
        }
        return present.plan();
    }

    private void mark(List<Move> moves, int maxParallel) {
        store.update(tx -> {
            moves.forEach(move -> mark(tx, move, maxParallel));
            return null;
        });
    }

    /** Skips a task that has ended since the plan was made. */
    private static void mark(Transaction tx, Move move, int maxParallel) {
        tx.tasks()
                .get(move.taskId())
                .filter(RebalanceOperations::isActive)
                .ifPresent(task -> tx.update(task.toBuilder()
                        .setRelocation(
                                Relocation.newBuilder().setNodeId(move.toNode()).setMaxParallel(maxParallel))
                        .build()));
    }

    private static boolean hasPendingMove(Task task) {
        return !task.getRelocation().getNodeId().isEmpty() && isActive(task);
    }

    private static boolean isActive(Task task) {
        return task.getDesiredState().getNumber() <= TaskState.RUNNING_VALUE
                && task.getStatus().getState().getNumber() <= TaskState.RUNNING_VALUE;
    }
}
