package org.skep.backups.state;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.skep.api.swarm.ResourceType;
import org.skep.control.schedule.CronSchedule;
import org.skep.protocol.Ids;
import org.skep.protocol.volume.VolumeBackupPolicy;

/** The backups or the restore tests of one target. The job's resources have the name {@link #key}. */
public record BackupJob(Kind kind, String target) {

    public static final ResourceType<Settings> SETTINGS = ResourceType.of("settings", Settings.class);
    public static final ResourceType<Run> RUN = ResourceType.of("run", Run.class);
    public static final ResourceType<Result> RESULT = ResourceType.of("result", Result.class);
    public static final ResourceType<Attempts> ATTEMPTS = ResourceType.of("attempts", Attempts.class);

    public enum Kind {
        BACKUP,
        VERIFY
    }

    public record Settings(BackupJob job, String schedule, String timezone, Retention keep, Instant nextDue) {
        /** Returns the settings in the form that the deletion rules compare. */
        public VolumeBackupPolicy policy() {
            return VolumeBackupPolicy.newBuilder()
                    .setSchedule(schedule)
                    .setKeep(keep.rules())
                    .build();
        }

        public Settings dueAfter(Instant time) {
            return dueAt(CronSchedule.parse(schedule, timezone).next(time));
        }

        public Settings dueAt(Instant time) {
            return new Settings(job, schedule, timezone, keep, time);
        }
    }

    /**
     * A run that is queued or in progress. A new leader starts the run again.
     *
     * @param waiting whether the run only waits for stalled volumes, and therefore delays no backup
     */
    public record Run(BackupJob job, String id, Instant queuedAt, Retention keep, String step, boolean waiting) {
        public static Run queued(BackupJob job, Retention keep, Instant now) {
            return new Run(job, Ids.random(), now, keep, "", false);
        }

        public Run at(String nextStep, boolean nowWaiting) {
            return new Run(job, id, queuedAt, keep, nextStep, nowWaiting);
        }

        /** Returns whether the job's next run may take the place of this run. */
        public boolean isReplaceable() {
            return waiting && job.kind() == Kind.BACKUP;
        }
    }

    /**
     * The attempts of a scheduled backup for one due time.
     *
     * @param runId the last attempt
     * @param since when the first attempt was queued
     * @param failed if not 0, the job's next due time is that of a further attempt
     */
    public record Attempts(String runId, Instant since, int failed) {}

    /** The result of the last run, which has succeeded if it has no problems. */
    public record Result(
            BackupJob job,
            String runId,
            Instant finishedAt,
            String summary,
            List<String> problems,
            List<String> warnings) {
        public boolean failed() {
            return !problems.isEmpty();
        }

        public String failure() {
            return job + " failed: " + String.join("; ", problems);
        }
    }

    public String verb() {
        return kind.name().toLowerCase(Locale.ROOT);
    }

    public String key() {
        return verb() + "/" + target;
    }

    @Override
    public String toString() {
        return (kind == Kind.BACKUP ? "backup of the swarm to target " : "restore test of target ") + target;
    }
}
