package org.skep.backups.command;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.swarm.NodeQueries;
import org.skep.api.swarm.RestoreMode;
import org.skep.api.swarm.RestoreOptOut;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmTransaction;
import org.skep.backups.coverage.DataInventory;
import org.skep.backups.coverage.LossReport;
import org.skep.backups.state.Job;
import org.skep.backups.state.Retention;
import org.skep.control.server.FeatureLevelCheck;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.volume.BackupPolicyValidator;
import org.skep.control.server.volume.BackupTargets;
import org.skep.protocol.DeletionRules;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.shell.commands.feature.RetentionOptions;
import org.skep.shell.commands.feature.ScheduleOptions;
import org.skep.shell.commands.progress.WaitLoop;

/** Changes the schedule of a job, or queues a run and waits for its result. */
record JobRequest(Swarm swarm, ManagerStore store, NodeQueries queries, Job job, ScheduleOptions options) {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final String DEFAULT_VERIFY_SCHEDULE = "0 5 * * 0";

    Outcome run(RetentionOptions retention, Session session) throws InterruptedException {
        if (options.noSchedule()) {
            return removeSchedule(retention);
        }
        if (options.timezone().isPresent() && options.schedule().isEmpty()) {
            throw SkepException.user("INVALID_ARGUMENT", "--schedule-timezone requires --schedule", "");
        }
        RestoreMode mode = swarm.view().restoreMode();
        new FeatureLevelCheck(store.localView()).require(FeatureLevel.SWARM_BACKUPS, "backups of the whole swarm");
        new BackupTargets(store.localView()).secret(job.target());
        if (mode != RestoreMode.NONE && job.kind() == Job.Kind.BACKUP) {
            throw SkepException.state(
                    "RESTORE_MODE",
                    "cannot back up the swarm: "
                            + (mode == RestoreMode.REHEARSAL
                                    ? "a rehearsal does not write to a target"
                                    : "the restore is not complete"),
                    "");
        }
        String id = swarm.compute(tx -> queue(tx, retention));
        return options.detach() ? Outcome.done() : await(id, session);
    }

    /** Also deletes the last result, so that the alert of a target that is no longer used ends. */
    private Outcome removeSchedule(RetentionOptions retention) throws InterruptedException {
        if (options.schedule().isPresent() || options.timezone().isPresent() || retention.isSet()) {
            throw SkepException.user("INVALID_ARGUMENT", "--no-schedule cannot be combined with other settings", "");
        }
        swarm.update(tx -> {
            if (tx.get(Job.SETTINGS, job.key()).isEmpty()
                    && tx.get(Job.RESULT, job.key()).isEmpty()) {
                throw SkepException.user(
                        ErrorCodes.NOT_FOUND,
                        "the " + job + " has no schedule",
                        "\"swarm backup --status\" shows the schedules");
            }
            tx.delete(Job.SETTINGS, job.key());
            tx.delete(Job.RESULT, job.key());
        });
        return Outcome.text(job.target());
    }

    private String queue(SwarmTransaction tx, RetentionOptions retention) {
        if (!tx.get(Job.RUN, job.key()).stream().allMatch(Job.Run::isReplaceable)) {
            throw SkepException.state(
                    ErrorCodes.IN_USE,
                    "a " + job + " is in progress",
                    "try again when it has finished; \"swarm backup --status\" shows the result");
        }
        // A restore from a file must not bring back a removed schedule or an old run.
        RestoreOptOut.store(tx);
        Optional<Job.Settings> stored = tx.get(Job.SETTINGS, job.key());
        Retention keep = retention(stored, retention);
        options.schedule().ifPresent(schedule -> {
            String timezone = options.timezone()
                    .or(() -> stored.map(Job.Settings::timezone))
                    .orElse("");
            schedule(tx, job, schedule, timezone, keep);
            Job verify = new Job(Job.Kind.VERIFY, job.target());
            if (stored.isEmpty() && tx.get(Job.SETTINGS, verify.key()).isEmpty()) {
                schedule(tx, verify, DEFAULT_VERIFY_SCHEDULE, timezone, Retention.KEEP_ALL);
            }
        });
        // The stored rules could delete the day's last good backup when a user saves damaged data.
        Job.Run run = Job.Run.queued(job, retention.isSet() ? keep : Retention.KEEP_ALL, swarm.now());
        tx.put(Job.RUN, job.key(), run);
        return run.id();
    }

    private void schedule(SwarmTransaction tx, Job scheduled, String schedule, String timezone, Retention keep) {
        tx.put(
                Job.SETTINGS,
                scheduled.key(),
                new Job.Settings(scheduled, schedule, timezone, keep, swarm.now()).dueAfter(swarm.now()));
    }

    /** With a schedule, the flags change the stored rules. Otherwise the flags can only keep more backups. */
    private Retention retention(Optional<Job.Settings> settings, RetentionOptions flags) {
        VolumeBackupPolicy stored = settings.map(Job.Settings::policy).orElse(VolumeBackupPolicy.getDefaultInstance());
        VolumeBackupPolicy.Builder requested = stored.toBuilder();
        flags.applyTo(requested);
        BackupPolicyValidator.checkRetention(requested.getKeep());
        return Retention.of(
                options.schedule().isPresent()
                        ? requested.getKeep()
                        : DeletionRules.keepingRetention(stored, requested.build())
                                .getKeep());
    }

    private Outcome await(String id, Session session) throws InterruptedException {
        // This manager's copy has the run after this call, and remains readable during an election.
        swarm.view();
        ProgressLines progress = new ProgressLines(session);
        WaitLoop.every(POLL_INTERVAL, () -> swarm.localView()
                        .get(Job.RUN, job.key())
                        .filter(run -> run.id().equals(id)))
                .progress(run -> run.ifPresent(active -> progress.show("", active.step())))
                .detachedMessage("The " + job + " continues. \"swarm backup --status\" shows the result.")
                .until(Optional::isEmpty);
        Job.Result result = swarm.localView()
                .get(Job.RESULT, job.key())
                .filter(last -> last.runId().equals(id))
                .orElseThrow(() -> SkepException.state(
                        ErrorCodes.OUTCOME_UNKNOWN,
                        "the next " + job + " has replaced this run",
                        "run \"swarm backup --status\""));
        result.warnings().forEach(warning -> progress.show("WARNING! ", warning));
        if (job.kind() == Job.Kind.BACKUP) {
            Stream.concat(
                            new DataInventory(store.localView()).uncovered().stream(),
                            new DataInventory(store.localView()).imageVolumes(queries).stream())
                    .forEach(data -> progress.show("Not covered: ", data.name() + " (" + data.reason() + ")"));
        }
        if (result.failed()) {
            throw SkepException.state("BACKUP_FAILED", "the " + result.failure(), "");
        }
        List<String> schedules = options.schedule().isPresent()
                ? new LossReport(store.localView(), swarm.localView()).jobs()
                : List.of();
        return new Outcome.Text(
                Stream.concat(Stream.of(result.summary()), schedules.stream()).toList());
    }
}
