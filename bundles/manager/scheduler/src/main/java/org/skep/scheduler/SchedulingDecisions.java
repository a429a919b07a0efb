package org.skep.scheduler;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.Times;
import org.skep.rules.placement.PendingReason;
import org.skep.rules.placement.PlacementNode;
import org.skep.rules.volume.DrainRules;
import org.skep.scheduler.volume.DataPlacement;
import org.skep.scheduler.volume.RecordEdits;
import org.skep.store.Store;
import org.skep.store.Transaction;
import org.skep.store.View;
import org.skep.store.loop.Batches;

/** Collects the decisions of one scheduling pass and commits them. */
final class SchedulingDecisions {

    private record Decision(Optional<Task> task, RecordEdits edits) {}

    private final Store store;
    private final Instant now;
    private final List<Decision> decided = new ArrayList<>();
    private final List<Task> dropped = new ArrayList<>();

    SchedulingDecisions(Store store, Instant now) {
        this.store = store;
        this.now = now;
    }

    /** @return the task as it will be stored */
    Task assign(Task task, PlacementNode node) {
        return assign(task, node, assigned -> new DataPlacement.Assignment(assigned, RecordEdits.NONE));
    }

    /** Drops the assignment if the records of the task's sources have changed when the assignment is written. */
    Task assign(Task task, PlacementNode node, Function<Task, DataPlacement.Assignment> withSources) {
        Task assigned = task.toBuilder()
                .setNodeId(node.nodeId())
                .clearAssignedGenericResources()
                .addAllAssignedGenericResources(node.chooseGenericResources(
                        task.getSpec().getResources().getReservations().getGenericList()))
                .setStatus(status(TaskState.ASSIGNED, "scheduler assigned task to node", ""))
                .build();
        DataPlacement.Assignment assignment = withSources.apply(assigned);
        decided.add(new Decision(Optional.of(assignment.task()), assignment.edits()));
        return assignment.task();
    }

    void edit(RecordEdits edits) {
        decided.add(new Decision(Optional.empty(), edits));
    }

    /** @param blockingTask the task that must stop first, if nothing else prevents scheduling */
    void recordReason(Task task, PendingReason reason, Optional<Task> blockingTask) {
        String blockingTaskId = blockingTask.map(Task::getId).orElse("");
        String message = reason.text()
                + blockingTask
                        .map(other -> "; waits until the task it replaces has stopped")
                        .orElse("");
        recordReason(
                task,
                pendingStatus(message)
                        .setReason(reason.code())
                        .setWaitsFor(blockingTaskId)
                        .build());
    }

    /**
     * Records that the task waits for other services ({@code depends_on}), which the status reports as
     * {@code held_back}.
     */
    void recordDependencyWait(Task task, String reason) {
        recordReason(task, pendingStatus(reason).setHeldBack(true).build());
    }

    private TaskStatus.Builder pendingStatus(String message) {
        return status(TaskState.PENDING, "pending task scheduling", message).toBuilder();
    }

    private void recordReason(Task task, TaskStatus status) {
        TaskStatus current = task.getStatus();
        if (!current.getErr().equals(status.getErr())
                || !current.getWaitsFor().equals(status.getWaitsFor())
                || current.getHeldBack() != status.getHeldBack()
                || current.getReason() != status.getReason()) {
            decide(task, status);
        }
    }

    /**
     * Shuts down a task that was stopped before being assigned. A task that is marked for removal is skipped, because
     * the task reaper deletes such tasks.
     */
    void shutDown(Task task) {
        if (task.getDesiredState() != TaskState.REMOVE) {
            decide(task, status(TaskState.SHUTDOWN, "stopped before it was assigned", ""));
        }
    }

    private void decide(Task task, TaskStatus status) {
        decided.add(new Decision(Optional.of(task.toBuilder().setStatus(status).build()), RecordEdits.NONE));
    }

    private TaskStatus status(TaskState state, String message, String error) {
        return TaskStatus.newBuilder()
                .setState(state)
                .setTimestamp(Times.timestamp(now))
                .setMessage(message)
                .setErr(error)
                .build();
    }

    /**
     * Commits the decisions that are still valid.
     *
     * @return the assignments that were dropped because the task or node had changed. The scheduler receives those
     *     changes from the store as usual.
     */
    List<Task> commit() throws InterruptedException {
        Batches.update(
                store,
                decided,
                decision -> 1 + decision.edits().after().size(),
                (tx, decision) -> decision.task()
                        .ifPresentOrElse(
                                task -> write(tx, task, decision.edits()),
                                () -> decision.edits().tryApply(tx)));
        return dropped;
    }

    private void write(Transaction tx, Task decision, RecordEdits edits) {
        boolean assigned = decision.getStatus().getState() == TaskState.ASSIGNED;
        Task current = tx.tasks().get(decision.getId()).orElse(null);
        if (current == null
                || current.getStatus().getState() != TaskState.PENDING
                || assigned && !(PlacementNode.active(current) && canTake(tx, decision) && edits.tryApply(tx))) {
            if (assigned) {
                dropped.add(decision);
            }
            return;
        }
        boolean unchanged =
                current.getMeta().getVersion().equals(decision.getMeta().getVersion());
        tx.update(unchanged ? decision : rebase(decision, current));
    }

    /** Applies the decision to a task whose other fields have changed meanwhile. */
    private static Task rebase(Task decision, Task current) {
        return current.toBuilder()
                .setNodeId(decision.getNodeId())
                .clearAssignedGenericResources()
                .addAllAssignedGenericResources(decision.getAssignedGenericResourcesList())
                .setStatus(decision.getStatus())
                .setVolumeWarning(decision.getVolumeWarning())
                .addAllRequiredVolumes(decision.getRequiredVolumesList())
                .addAllExpectedDirectories(decision.getExpectedDirectoriesList())
                .addAllNestedVolumes(decision.getNestedVolumesList())
                .addAllWrittenTargets(decision.getWrittenTargetsList())
                .build();
    }

    private static boolean canTake(View view, Task task) {
        return view.nodes()
                        .get(task.getNodeId())
                        .filter(PlacementNode::isAvailable)
                        .isPresent()
                || new DrainRules(view).mayStart(task, task.getNodeId());
    }
}
