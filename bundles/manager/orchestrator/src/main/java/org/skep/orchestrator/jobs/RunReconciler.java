package org.skep.orchestrator.jobs;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.skep.orchestrator.plan.ServicePlan;
import org.skep.orchestrator.plan.Slot;
import org.skep.orchestrator.plan.TaskStates;
import org.skep.protocol.JobRun;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;

/**
 * Reconciles the runs of an on-demand job: creates the tasks of active runs, stops the tasks of ended runs, records the
 * results, and limits the history. Runs can overlap, so each run has its own slots.
 */
final class RunReconciler {

    /** The number of ended runs that a job keeps, in addition to its last failed run. */
    private static final int HISTORY_LIMIT = 5;

    private RunReconciler() {}

    static void reconcile(ServicePlan plan, JobOrchestrator mode) {
        List<JobRun> runs = plan.service().getJobStatus().getRunsList();
        // Stop tasks first, because a new task waits only for the tasks that are already being stopped.
        stopTasksOfEndedRuns(plan, runs);
        List<JobRun> ended = new ArrayList<>();
        for (JobRun run : runs) {
            if (isActive(run)) {
                plan.planRun(run.getNumber(), runPlan -> {
                    mode.reconcile(runPlan, runPlan.slots());
                    // Task changes cause another pass, which sees their effect.
                    if (runPlan.isEmpty()) {
                        mode.result(runPlan).ifPresent(result -> ended.add(result.applyTo(run, plan.now())));
                    }
                });
            }
        }
        List<JobRun> history = new ArrayList<>(ended);
        runs.stream().filter(run -> !isActive(run)).forEach(history::add);
        plan.changeRuns(ended, excessHistory(history));
    }

    private static void stopTasksOfEndedRuns(ServicePlan plan, List<JobRun> runs) {
        Map<Long, JobRun> runsByNumber = new HashMap<>();
        runs.forEach(run -> runsByNumber.put(run.getNumber(), run));
        for (Slot slot : plan.slots().values()) {
            for (Task task : slot.tasks()) {
                JobRun run = runsByNumber.get(task.getJobIteration().getIndex());
                if (run == null) {
                    removeUnlessInProgress(plan, task);
                } else if (!isActive(run) && task.getStatus().getState() != TaskState.COMPLETE) {
                    plan.setDesiredState(task, TaskState.SHUTDOWN);
                }
            }
        }
    }

    /**
     * Handles a task without a run. Either the run has left the history, or the task was created before the service
     * became an on-demand job. In the second case the task may finish its work.
     */
    private static void removeUnlessInProgress(ServicePlan plan, Task task) {
        if (!TaskStates.isActive(task) || TaskStates.hasEnded(task) || TaskStates.isDisplaced(task, plan.view())) {
            plan.setDesiredState(task, TaskState.REMOVE);
        }
    }

    /** Returns the numbers of the ended runs that the job does not keep. */
    private static Set<Long> excessHistory(List<JobRun> ended) {
        List<JobRun> newestFirst = ended.stream()
                .sorted(Comparator.comparingLong(JobRun::getNumber).reversed())
                .toList();
        Set<Long> excess = new HashSet<>();
        newestFirst.stream().skip(HISTORY_LIMIT).forEach(run -> excess.add(run.getNumber()));
        newestFirst.stream()
                .filter(run -> run.getState() == JobRun.State.FAILED)
                .findFirst()
                .ifPresent(lastFailure -> excess.remove(lastFailure.getNumber()));
        return excess;
    }

    private static boolean isActive(JobRun run) {
        return run.getState() == JobRun.State.RUNNING;
    }
}
