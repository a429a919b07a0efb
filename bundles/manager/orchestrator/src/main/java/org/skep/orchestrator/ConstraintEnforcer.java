package org.skep.orchestrator;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.skep.orchestrator.plan.NodeCapacity;
import org.skep.orchestrator.plan.TaskStates;
import org.skep.orchestrator.update.UpdateStates;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec.Availability;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Times;
import org.skep.rules.ConstraintRejection;
import org.skep.rules.Outdated;
import org.skep.rules.SpecsInUse;
import org.skep.rules.StockEngine;
import org.skep.rules.UpdateHolds;
import org.skep.store.Change;
import org.skep.store.Kind;
import org.skep.store.Store;
import org.skep.store.View;
import org.skep.store.loop.Batches;
import org.skep.store.loop.Reconciler;
import org.skep.store.loop.Timers;

/**
 * Rejects tasks whose node no longer meets the tasks' constraints or reservations. If resources are short, the oldest
 * tasks stay. Paused nodes are skipped because a paused node keeps all tasks, and drained nodes are skipped because the
 * orchestrator replaces all tasks on a drained node anyway.
 */
final class ConstraintEnforcer implements Reconciler {

    private final Store store;
    private Timers timers;

    ConstraintEnforcer(Store store) {
        this.store = store;
    }

    @Override
    public void attach(Timers clock) {
        timers = clock;
    }

    @Override
    public void resync(View view) throws InterruptedException {
        View current = store.view();
        for (Node node : current.nodes().all()) {
            enforce(current, node);
        }
    }

    @Override
    public void changed(View view, List<Change> changes) throws InterruptedException {
        Set<String> changedNodeIds = new LinkedHashSet<>();
        for (Change change : changes) {
            if (change.kind() == Kind.NODE) {
                changedNodeIds.add(change.id());
            }
        }
        View current = store.view();
        for (String id : changedNodeIds) {
            Node node = current.nodes().get(id).orElse(null);
            if (node != null) {
                enforce(current, node);
            }
        }
    }

    private void enforce(View view, Node node) throws InterruptedException {
        if (node.getSpec().getAvailability() != Availability.ACTIVE) {
            return;
        }
        NodeCapacity capacity = new NodeCapacity(node);
        List<String> rejected = new ArrayList<>();
        List<Task> tasks = view.tasks().onNode(node.getId()).stream()
                .filter(ConstraintEnforcer::isActiveOnNode)
                .sorted(TaskStates.OLDEST_FIRST)
                .toList();
        for (Task task : tasks) {
            if (!meetsConstraints(view, node, task) || cannotStart(node, task) || !capacity.tryReserve(task)) {
                rejected.add(task.getId());
            }
        }
        Batches.update(
                store,
                rejected,
                (tx, id) -> tx.tasks()
                        .get(id)
                        .filter(ConstraintEnforcer::isActiveOnNode)
                        .ifPresent(task -> tx.update(toRejected(task))));
    }

    private static boolean isActiveOnNode(Task task) {
        return TaskStates.isActive(task) && !TaskStates.isUnassigned(task) && !TaskStates.hasEnded(task);
    }

    /**
     * Returns whether the task is waiting to start on a stock Docker Engine that lacks a feature the task needs. A
     * leader that ran an earlier version may have made such an assignment.
     */
    private static boolean cannotStart(Node node, Task task) {
        return task.getStatus().getState().getNumber() < TaskState.RUNNING_VALUE
                && StockEngine.runsOn(node)
                && StockEngine.unsupportedFeature(task).isPresent();
    }

    /**
     * Returns whether the task may stay on the node. Always true for global services and global jobs, whose
     * orchestrators enforce the constraints.
     */
    private static boolean meetsConstraints(View view, Node node, Task task) {
        Service service = view.services().get(task.getServiceId()).orElse(null);
        return service == null
                || service.getSpec().hasGlobal()
                || service.getSpec().hasGlobalJob()
                || Outdated.meetsConstraints(node, service)
                || awaitsUpdate(service) && Outdated.meetsConstraints(node, task.getSpec());
    }

    /**
     * Returns whether an update is in progress, paused or held. The update then decides when to replace tasks that
     * violate the new constraints.
     */
    private static boolean awaitsUpdate(Service service) {
        return SpecsInUse.isUpdating(service) || UpdateStates.isPaused(service) || UpdateHolds.isHeld(service);
    }

    private Task toRejected(Task task) {
        return task.toBuilder()
                .setStatus(ConstraintRejection.status().toBuilder()
                        .setTimestamp(Times.timestamp(timers.now()))
                        .setAppliedAt(Times.timestamp(timers.now())))
                .build();
    }
}
