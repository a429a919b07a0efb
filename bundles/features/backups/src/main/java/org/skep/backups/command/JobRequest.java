package org.skep.backups.command;

import java.time.Duration;
import java.util.Optional;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.DetachOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.TimeoutOption;
import org.skep.api.swarm.RestoreOptOut;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmTransaction;
import org.skep.backups.coverage.DataInventory;
import org.skep.backups.state.BackupJob;
import org.skep.backups.state.Retention;
import org.skep.command.support.feature.RetentionOptions;
import org.skep.command.support.progress.WaitLoop;
import org.skep.control.server.ManagerStore;

/** Queues a run of a job and waits for its result. */
record JobRequest(Swarm swarm, ManagerStore store, BackupJob job, DetachOption detach, TimeoutOption timeout) {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    Outcome run(RetentionOptions retention, Session session) throws InterruptedException {
        JobSchedule schedule = new JobSchedule(swarm, store, job);
        schedule.check();
        String id = swarm.compute(tx -> queue(tx, schedule, retention));
        return detach.isSet() ? Outcome.done() : await(id, session);
    }

    private String queue(SwarmTransaction tx, JobSchedule schedule, RetentionOptions retention) {
        if (!tx.get(BackupJob.RUN, job.key()).stream().allMatch(BackupJob.Run::isReplaceable)) {
            throw SkepException.state(
                    ErrorCodes.IN_USE,
                    "a " + job + " is in progress",
                    "try again when it has finished; \"backup status\" shows the result");
        }
        // A restore from a file must not bring back an old run.
        RestoreOptOut.store(tx);
        Retention keep = schedule.retentionOfRun(tx, retention);
        // The stored rules could delete the day's last good backup when a user saves damaged data.
        BackupJob.Run run = BackupJob.Run.queued(job, retention.isSet() ? keep : Retention.KEEP_ALL, swarm.now());
        tx.put(BackupJob.RUN, job.key(), run);
        return run.id();
    }

    private Outcome await(String id, Session session) throws InterruptedException {
        // This manager's copy has the run after this call, and remains readable during an election.
        swarm.view();
        ProgressLines progress = new ProgressLines(session);
        timeout.await(
                "the " + job,
                "backup status",
                () -> WaitLoop.every(
                                POLL_INTERVAL,
                                () -> swarm.localView()
                                        .get(BackupJob.RUN, job.key())
                                        .filter(run -> run.id().equals(id)))
                        .progress(run -> run.ifPresent(active -> progress.show("", active.step())))
                        .detachedMessage("The " + job + " continues. \"backup status\" shows the result.")
                        .until(Optional::isEmpty));
        BackupJob.Result result = swarm.localView()
                .get(BackupJob.RESULT, job.key())
                .filter(last -> last.runId().equals(id))
                .orElseThrow(() -> SkepException.state(
                        ErrorCodes.OUTCOME_UNKNOWN,
                        "the next " + job + " has replaced this run",
                        "run \"backup status\""));
        result.warnings().forEach(warning -> progress.show("WARNING! ", warning));
        if (job.kind() == BackupJob.Kind.BACKUP) {
            new DataInventory(store.localView())
                    .uncovered()
                    .forEach(data -> progress.show("Not covered: ", data.name() + " (" + data.reason() + ")"));
        }
        if (result.failed()) {
            throw SkepException.state("BACKUP_FAILED", "the " + result.failure(), "");
        }
        return Outcome.text(result.summary());
    }
}
