package org.skep.orchestrator.jobs;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.skep.orchestrator.plan.ServicePlan;
import org.skep.orchestrator.plan.Slot;
import org.skep.orchestrator.plan.SlotKey;
import org.skep.orchestrator.restart.RestartSupervisor;

/** Orchestrates replicated jobs, which run tasks until a number of them have completed, with limited concurrency. */
public final class ReplicatedJobOrchestrator extends JobOrchestrator {

    @Override
    void reconcile(ServicePlan plan, SortedMap<SlotKey, Slot> slots) {
        long inProgress = 0;
        for (Slot slot : slots.values()) {
            if (!isComplete(slot)) {
                RestartSupervisor.reconcileSlot(plan, slot);
                inProgress += inProgress(slot) ? 1 : 0;
            }
        }
        createTasks(plan, slots, inProgress);
    }

    @Override
    Optional<RunResult> result(ServicePlan run) {
        long total = run.service().getSpec().getReplicatedJob().getTotalCompletions();
        int used = run.slots().headMap(new SlotKey(total, "")).size();
        List<Slot> incomplete =
                run.slots().values().stream().filter(slot -> !isComplete(slot)).toList();
        if (used < total || incomplete.stream().anyMatch(JobOrchestrator::inProgress)) {
            return Optional.empty();
        }
        List<String> failures =
                incomplete.stream().map(RunResult::describeFailure).toList();
        return Optional.of(RunResult.of(run.slots().size() - failures.size(), failures, "the job has 0 replicas"));
    }

    /**
     * Creates tasks in unused slots, up to the concurrency limit. A failed slot that the restart policy does not
     * restart is not refilled, so the job stays incomplete.
     */
    private static void createTasks(ServicePlan plan, SortedMap<SlotKey, Slot> slots, long inProgress) {
        long total = plan.service().getSpec().getReplicatedJob().getTotalCompletions();
        long concurrent = plan.service().getSpec().getReplicatedJob().getMaxConcurrent();
        long available = (concurrent == 0 ? total : concurrent) - inProgress;
        for (long number = 0; available > 0 && number < total; number++) {
            SlotKey key = new SlotKey(number, "");
            if (!slots.containsKey(key)) {
                plan.fillSlot(key);
                available--;
            }
        }
    }
}
