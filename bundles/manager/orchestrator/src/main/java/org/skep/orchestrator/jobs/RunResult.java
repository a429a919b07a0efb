package org.skep.orchestrator.jobs;

import java.time.Instant;
import java.util.List;
import org.skep.orchestrator.plan.Slot;
import org.skep.protocol.JobRun;
import org.skep.protocol.Times;

/**
 * The result of one run of an on-demand job.
 *
 * @param reason why the run failed; empty if the run succeeded
 */
record RunResult(JobRun.State state, String reason) {

    private static final int MAX_ERROR_LENGTH = 500;

    /**
     * @param failures the cause for each slot that did not complete
     * @param emptyReason why the run fails if it has no slots
     */
    static RunResult of(int completed, List<String> failures, String emptyReason) {
        if (failures.isEmpty()) {
            return completed > 0
                    ? new RunResult(JobRun.State.SUCCEEDED, "")
                    : new RunResult(JobRun.State.FAILED, emptyReason);
        }
        int total = completed + failures.size();
        String count = total == 1 ? "" : failures.size() + " of " + total + " tasks failed: ";
        return new RunResult(JobRun.State.FAILED, count + failures.get(0));
    }

    static String describeFailure(Slot slot) {
        String error = slot.newest().getStatus().getErr();
        if (error.isEmpty()) {
            return "the task did not complete";
        }
        return error.length() > MAX_ERROR_LENGTH ? error.substring(0, MAX_ERROR_LENGTH) + "..." : error;
    }

    JobRun applyTo(JobRun run, Instant now) {
        return run.toBuilder()
                .setState(state)
                .setReason(reason)
                .setFinishedAt(Times.timestamp(now))
                .build();
    }
}
