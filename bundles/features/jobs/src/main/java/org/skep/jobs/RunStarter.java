package org.skep.jobs;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.api.swarm.RunInfo;
import org.skep.api.swarm.SwarmTransaction;

/**
 * Starts a run according to the job's overlap policy.
 *
 * @param active the job's active runs, without the runs that the transaction has stopped
 */
record RunStarter(SwarmTransaction tx, Job job, List<RunInfo> active) {

    /** The limit of {@link SwarmTransaction#startRun}. Exceeding it would fail the whole transaction. */
    private static final int MAX_ACTIVE_RUNS = 20;

    /** Returns why no run can start now. */
    Optional<String> obstacle() {
        JobOptions.Overlap overlap = job.options().overlap();
        if (overlap == JobOptions.Overlap.FORBID && !active.isEmpty()) {
            return Optional.of("run " + active.get(0).number() + " is still active");
        }
        if (overlap == JobOptions.Overlap.ALLOW && active.size() >= MAX_ACTIVE_RUNS) {
            return Optional.of(active.size() + " runs are still active");
        }
        return Optional.empty();
    }

    /** Returns the number of the new run. Requires that there is no {@link #obstacle}. */
    long start(String trigger) {
        if (job.options().overlap() == JobOptions.Overlap.REPLACE) {
            active.forEach(run -> tx.stopRun(job.id(), run.number(), /* failed= */ false, "replaced by a new run"));
        }
        long number = tx.startRun(job.id(), trigger);
        tx.event("run", job.name(), Map.of("run", Long.toString(number), "trigger", trigger));
        return number;
    }
}
