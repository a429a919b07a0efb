package org.skep.orchestrator.jobs;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.skep.orchestrator.plan.ModeOrchestrator;
import org.skep.orchestrator.plan.RestartRules;
import org.skep.orchestrator.plan.ServicePlan;
import org.skep.orchestrator.plan.Slot;
import org.skep.orchestrator.plan.SlotKey;
import org.skep.orchestrator.restart.RestartSupervisor;
import org.skep.protocol.ProgramHistory;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Version;
import org.skep.rules.OnDemandJobs;
import org.skep.rules.UpdateHolds;
import org.skep.store.View;

/**
 * The base class of the job orchestrators. A slot is complete when one of its tasks exits with status 0. Each run of a
 * job is an iteration, and a new iteration removes the tasks of earlier iterations. An on-demand job instead has
 * several iterations at once; see {@link RunReconciler}.
 */
abstract class JobOrchestrator implements ModeOrchestrator {

    @Override
    public final void reconcile(ServicePlan plan) {
        if (OnDemandJobs.isOnDemand(plan.service().getSpec())) {
            RunReconciler.reconcile(plan, this);
            return;
        }
        if (UpdateHolds.isHeld(plan.service())) {
            // The tasks of the earlier iteration stay until the new iteration may begin.
            return;
        }
        Version iteration = plan.service().getJobStatus().getJobIteration();
        SortedMap<SlotKey, Slot> currentIterationSlots = new TreeMap<>();
        for (Slot slot : plan.slots().values()) {
            List<Task> earlierIterationTasks = slot.tasks().stream()
                    .filter(task -> !task.getJobIteration().equals(iteration))
                    .toList();
            earlierIterationTasks.forEach(task -> plan.setDesiredState(task, TaskState.REMOVE));
            if (earlierIterationTasks.isEmpty()) {
                currentIterationSlots.put(slot.key(), slot);
            } else if (earlierIterationTasks.size() < slot.tasks().size()) {
                currentIterationSlots.put(slot.key(), slot.without(earlierIterationTasks));
            }
        }
        if (!ProgramHistory.isSkipped(plan.service())) {
            reconcile(plan, currentIterationSlots);
        }
    }

    @Override
    public final boolean isJob() {
        return true;
    }

    @Override
    public final void reconcileSlot(ServicePlan plan, Slot slot) {
        RestartSupervisor.reconcileSlot(plan, slot);
    }

    /** @param slots the slots of the current iteration */
    abstract void reconcile(ServicePlan plan, SortedMap<SlotKey, Slot> slots);

    /**
     * Returns the result of an on-demand job's run, or empty while a slot can still complete.
     *
     * @param run has only the run's tasks
     */
    abstract Optional<RunResult> result(ServicePlan run);

    /** Returns whether the slot has a task that can still complete, or is waiting for a restart. */
    static boolean inProgress(Slot slot) {
        return slot.activeTasks().stream().anyMatch(task -> RestartRules.shouldRestart(task, slot));
    }

    static boolean isComplete(Slot slot) {
        return slot.tasks().stream().anyMatch(task -> task.getStatus().getState() == TaskState.COMPLETE);
    }

    /** Jobs have no rolling updates: a new spec starts a new iteration. */
    @Override
    public final boolean isUpdatable(View view, Service service, Slot slot) {
        return false;
    }
}
