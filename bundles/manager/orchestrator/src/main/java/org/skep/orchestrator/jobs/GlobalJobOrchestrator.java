package org.skep.orchestrator.jobs;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.skep.orchestrator.global.GlobalOrchestrator;
import org.skep.orchestrator.plan.ServicePlan;
import org.skep.orchestrator.plan.Slot;
import org.skep.orchestrator.plan.SlotKey;
import org.skep.orchestrator.plan.TaskStates;
import org.skep.orchestrator.restart.RestartSupervisor;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec.Availability;
import org.skep.protocol.NodeStatus;

/**
 * Orchestrates global jobs, which run to completion once on every node that meets their constraints, including nodes
 * that join later.
 */
public final class GlobalJobOrchestrator extends JobOrchestrator {

    @Override
    void reconcile(ServicePlan plan, SortedMap<SlotKey, Slot> slots) {
        GlobalOrchestrator.removeTasksOfRemovedNodes(plan);
        for (Node node : plan.view().nodes().all()) {
            SlotKey key = new SlotKey(0, node.getId());
            Slot slot = slots.get(key);
            // Skip down nodes. A down node may still be running its task, which no other node can take over, and the
            // node reports the result after reconnecting.
            if (!TaskStates.isDown(node) && (slot == null || !isComplete(slot))) {
                reconcile(plan, node, key, slot);
            }
        }
    }

    private static void reconcile(ServicePlan plan, Node node, SlotKey key, Slot slot) {
        if (!GlobalOrchestrator.isEligible(node, plan.service())) {
            GlobalOrchestrator.stop(plan, slot);
        } else if (isAvailable(node)) {
            if (slot == null || !slot.isFilled()) {
                plan.fillSlot(key);
            } else {
                RestartSupervisor.reconcileSlot(plan, slot);
            }
        }
    }

    /** A run does not wait for a down node, because one lost node could otherwise block all later runs. */
    @Override
    Optional<RunResult> result(ServicePlan run) {
        int completed = 0;
        List<String> failures = new ArrayList<>();
        for (Node node : run.view().nodes().all()) {
            Slot slot = run.slots().get(new SlotKey(0, node.getId()));
            if (slot != null && isComplete(slot)) {
                completed++;
            } else if (GlobalOrchestrator.isEligible(node, run.service())) {
                if (canComplete(node, slot)) {
                    return Optional.empty();
                }
                if (slot != null) {
                    String cause = TaskStates.isDown(node) ? "the node is down" : RunResult.describeFailure(slot);
                    failures.add("node " + node.getDescription().getHostname() + ": " + cause);
                }
            }
        }
        return Optional.of(RunResult.of(completed, failures, "no node can run the job"));
    }

    /** A node whose state is unknown, as after an election, gets its task when the node is ready again. */
    private static boolean canComplete(Node node, Slot slot) {
        if (TaskStates.isDown(node)) {
            return false;
        }
        if (node.getSpec().getAvailability() == Availability.ACTIVE) {
            return slot == null || !slot.isFilled() || inProgress(slot);
        }
        // A paused node keeps its task, but gets no new task.
        return slot != null && slot.activeTasks().stream().anyMatch(task -> !TaskStates.hasEnded(task));
    }

    private static boolean isAvailable(Node node) {
        return node.getStatus().getState() == NodeStatus.State.READY
                && node.getSpec().getAvailability() == Availability.ACTIVE;
    }
}
