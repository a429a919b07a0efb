package org.skep.control.server.service;

import java.time.Instant;
import org.skep.api.SkepException;
import org.skep.protocol.JobRun;
import org.skep.protocol.Names;
import org.skep.protocol.Service;
import org.skep.protocol.Times;
import org.skep.rules.OnDemandJobs;
import org.skep.store.Transaction;

/** Starts and stops the runs of on-demand jobs. The orchestrator creates and stops the tasks of the runs. */
public final class JobRuns {

    /** Limits the size of the service's status if runs are started faster than they end. */
    private static final int MAX_ACTIVE_RUNS = 20;

    private JobRuns() {}

    /** Adds a run whose number is the job's next iteration. */
    public static void start(Transaction tx, Service job, String trigger, Instant now) {
        if (!OnDemandJobs.isOnDemand(job.getSpec())) {
            throw SkepException.user(
                    "NOT_ON_DEMAND",
                    "cannot run service " + Names.of(job) + ": it is not a scheduled or on-demand job",
                    "to run another job again, use \"service update --force\"");
        }
        long active = job.getJobStatus().getRunsList().stream()
                .filter(other -> other.getState() == JobRun.State.RUNNING)
                .count();
        if (active >= MAX_ACTIVE_RUNS) {
            throw SkepException.state(
                    "TOO_MANY_RUNS",
                    "cannot run service " + Names.of(job) + ": " + active + " runs are active",
                    "wait until a run has ended");
        }
        long number = job.getJobStatus().getJobIteration().getIndex() + 1;
        JobRun.Builder run =
                JobRun.newBuilder().setNumber(number).setTrigger(trigger).setStartedAt(Times.timestamp(now));
        Service.Builder changed = job.toBuilder();
        changed.getJobStatusBuilder().addRuns(0, run).setLastExecution(run.getStartedAt());
        changed.getJobStatusBuilder().getJobIterationBuilder().setIndex(number);
        tx.update(changed.build());
    }

    /** Ends a run, unless the run has already ended. */
    public static void stop(Transaction tx, Service job, long number, boolean failed, String reason, Instant now) {
        for (int i = 0; i < job.getJobStatus().getRunsCount(); i++) {
            JobRun run = job.getJobStatus().getRuns(i);
            if (run.getNumber() == number && run.getState() == JobRun.State.RUNNING) {
                Service.Builder changed = job.toBuilder();
                changed.getJobStatusBuilder()
                        .getRunsBuilder(i)
                        .setState(failed ? JobRun.State.FAILED : JobRun.State.STOPPED)
                        .setReason(reason)
                        .setFinishedAt(Times.timestamp(now));
                tx.update(changed.build());
                return;
            }
        }
    }
}
