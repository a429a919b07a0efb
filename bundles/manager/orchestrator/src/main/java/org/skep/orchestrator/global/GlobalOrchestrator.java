package org.skep.orchestrator.global;

import java.util.Optional;
import java.util.function.Predicate;
import org.skep.orchestrator.plan.ModeOrchestrator;
import org.skep.orchestrator.plan.ServicePlan;
import org.skep.orchestrator.plan.Slot;
import org.skep.orchestrator.plan.SlotKey;
import org.skep.orchestrator.plan.TaskStates;
import org.skep.orchestrator.restart.RestartSupervisor;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec.Availability;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.rules.Outdated;
import org.skep.rules.volume.DrainRules;
import org.skep.store.View;

/** Orchestrates global services, which run one task on every node that meets their constraints. */
public final class GlobalOrchestrator implements ModeOrchestrator {

    @Override
    public void reconcile(ServicePlan plan) {
        removeTasksOfRemovedNodes(plan);
        for (Node node : plan.view().nodes().all()) {
            SlotKey key = new SlotKey(0, node.getId());
            reconcile(plan, node, key, plan.slots().get(key));
        }
    }

    @Override
    public void reconcileSlot(ServicePlan plan, Slot slot) {
        plan.view().nodes().get(slot.key().nodeId()).ifPresent(node -> reconcile(plan, node, slot.key(), slot));
    }

    public static void removeTasksOfRemovedNodes(ServicePlan plan) {
        for (Slot slot : plan.slots().values()) {
            if (plan.view().nodes().get(slot.key().nodeId()).isEmpty()) {
                slot.tasks().forEach(task -> plan.setDesiredState(task, TaskState.REMOVE));
            }
        }
    }

    private static void reconcile(ServicePlan plan, Node node, SlotKey key, Slot slot) {
        if (plan.service().getSpec().getStopped()) {
            Optional.ofNullable(slot).ifPresent(plan::stopForResume);
        } else if (slot != null
                && Outdated.meetsConstraints(node, plan.service())
                && new DrainRules(plan.view()).mayStart(slot.newest(), node.getId())) {
            RestartSupervisor.reconcileSlot(plan, slot);
        } else if (!isEligible(node, plan.service())) {
            stop(
                    plan,
                    slot,
                    task -> !TaskStates.isRunning(task)
                            || TaskStates.isDisplaced(task, plan.view())
                            || !Outdated.meetsConstraints(node, plan.service()));
        } else if (TaskStates.isDown(node)) {
            keepUpToDateTasks(plan, slot);
        } else if (node.getSpec().getAvailability() == Availability.ACTIVE) {
            if (slot == null || !slot.isFilled()) {
                plan.fillSlot(key);
            } else {
                RestartSupervisor.reconcileSlot(plan, slot);
            }
        }
    }

    public static void stop(ServicePlan plan, Slot slot) {
        stop(plan, slot, task -> true);
    }

    private static void stop(ServicePlan plan, Slot slot, Predicate<Task> filter) {
        if (slot != null) {
            slot.activeTasks().stream().filter(filter).forEach(task -> plan.setDesiredState(task, TaskState.SHUTDOWN));
        }
    }

    /**
     * Stops all tasks on a down node except a running, up-to-date task. The node may only be partitioned, and no other
     * node can take over that task. Outdated tasks are stopped so that updates do not wait for the node.
     */
    private static void keepUpToDateTasks(ServicePlan plan, Slot slot) {
        stop(plan, slot, task -> !RestartSupervisor.isRunningAndUpToDate(task, plan.service(), plan.view()));
    }

    /** A paused node is eligible, so the node keeps its task. */
    public static boolean isEligible(Node node, Service service) {
        return node.getSpec().getAvailability() != Availability.DRAIN && Outdated.meetsConstraints(node, service);
    }

    @Override
    public boolean isUpdatable(View view, Service service, Slot slot) {
        return slot.isFilled()
                && view.nodes()
                        .get(slot.key().nodeId())
                        .filter(node -> node.getSpec().getAvailability() == Availability.ACTIVE)
                        .filter(node -> !TaskStates.isDown(node) && isEligible(node, service))
                        .isPresent();
    }
}
