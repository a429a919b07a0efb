package org.skep.backups.command;

import java.util.Optional;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Outcome;
import org.skep.api.swarm.RestoreMode;
import org.skep.api.swarm.RestoreOptOut;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmTransaction;
import org.skep.api.swarm.SwarmView;
import org.skep.backups.state.BackupJob;
import org.skep.backups.state.Retention;
import org.skep.command.support.feature.RetentionOptions;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.volume.BackupPolicyValidator;
import org.skep.control.server.volume.BackupTargets;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.rules.volume.DeletionRules;

/** The schedule and the retention of a job. */
record JobSchedule(Swarm swarm, ManagerStore store, BackupJob job) {

    private static final String DEFAULT_VERIFY_SCHEDULE = "0 5 * * 0";

    /** Fails unless the job can be scheduled or started. */
    void check() throws InterruptedException {
        RestoreMode mode = swarm.view().restoreMode();
        new BackupTargets(store.localView()).secret(job.target());
        if (mode != RestoreMode.NONE && job.kind() == BackupJob.Kind.BACKUP) {
            throw SkepException.state(
                    "RESTORE_MODE",
                    "cannot back up the swarm: "
                            + (mode == RestoreMode.REHEARSAL
                                    ? "a rehearsal does not write to a target"
                                    : "the restore is not complete"),
                    "");
        }
    }

    /** Stores the schedule. The first schedule of a target's backups also schedules its restore tests. */
    void set(SwarmTransaction tx, String schedule, Optional<String> timezone, RetentionOptions retention) {
        // A restore from a file must not bring back a removed schedule.
        RestoreOptOut.store(tx);
        Optional<BackupJob.Settings> stored = tx.get(BackupJob.SETTINGS, job.key());
        String zone =
                timezone.or(() -> stored.map(BackupJob.Settings::timezone)).orElse("");
        Retention keep = Retention.of(requested(tx, retention).getKeep());
        // An unchanged schedule keeps its due time, so that a run that is due is not skipped.
        if (stored.filter(old -> old.equals(new BackupJob.Settings(job, schedule, zone, keep, old.nextDue())))
                .isEmpty()) {
            put(tx, job, schedule, zone, keep);
        }
        BackupJob verify = new BackupJob(BackupJob.Kind.VERIFY, job.target());
        if (stored.isEmpty() && tx.get(BackupJob.SETTINGS, verify.key()).isEmpty()) {
            put(tx, verify, DEFAULT_VERIFY_SCHEDULE, zone, Retention.KEEP_ALL);
        }
    }

    private void put(SwarmTransaction tx, BackupJob scheduled, String schedule, String timezone, Retention keep) {
        tx.put(
                BackupJob.SETTINGS,
                scheduled.key(),
                new BackupJob.Settings(scheduled, schedule, timezone, keep, swarm.now()).dueAfter(swarm.now()));
    }

    /** Returns the retention of a single run, whose flags can only keep more backups than the stored rules. */
    Retention retentionOfRun(SwarmView view, RetentionOptions flags) {
        return Retention.of(DeletionRules.keepingRetention(stored(view), requested(view, flags))
                .getKeep());
    }

    private VolumeBackupPolicy requested(SwarmView view, RetentionOptions flags) {
        VolumeBackupPolicy.Builder requested = stored(view).toBuilder();
        flags.applyTo(requested);
        BackupPolicyValidator.checkRetention(requested.getKeep());
        return requested.build();
    }

    private VolumeBackupPolicy stored(SwarmView view) {
        return view.get(BackupJob.SETTINGS, job.key())
                .map(BackupJob.Settings::policy)
                .orElse(VolumeBackupPolicy.getDefaultInstance());
    }

    /** Also deletes the last result, so that the alert of a target that is no longer used ends. */
    Outcome remove(boolean ignoreMissing) throws InterruptedException {
        return swarm.compute(tx -> {
            if (tx.get(BackupJob.SETTINGS, job.key()).isEmpty()
                    && tx.get(BackupJob.RESULT, job.key()).isEmpty()) {
                if (ignoreMissing) {
                    return Outcome.done();
                }
                throw SkepException.user(
                        ErrorCodes.NOT_FOUND,
                        "the " + job + " has no schedule",
                        "\"backup status\" shows the schedules");
            }
            tx.delete(BackupJob.SETTINGS, job.key());
            tx.delete(BackupJob.RESULT, job.key());
            tx.delete(BackupJob.ATTEMPTS, job.key());
            return Outcome.text(job.target());
        });
    }
}
