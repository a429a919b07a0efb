package org.skep.backups.state;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.skep.api.swarm.ResourceType;
import org.skep.control.schedule.CronSchedule;
import org.skep.protocol.Ids;

/** The backups or the restore tests of one target. The job's resources have the name {@link #key}. */
public record Job(Kind kind, String target) {

    public static final ResourceType<Settings> SETTINGS = ResourceType.of("settings", Settings.class);
    public static final ResourceType<Run> RUN = ResourceType.of("run", Run.class);
    public static final ResourceType<Result> RESULT = ResourceType.of("result", Result.class);

    public enum Kind {
        BACKUP,
        VERIFY
    }

    public record Settings(Job job, String schedule, String timezone, Retention keep, Instant nextDue) {
        public Settings dueAfter(Instant time) {
            return new Settings(
                    job,
                    schedule,
                    timezone,
                    keep,
                    CronSchedule.parse(schedule, timezone).next(time));
        }
    }

    /** A run that is queued or in progress. A new leader starts the run again. */
    public record Run(Job job, String id, Instant queuedAt, Retention keep, String step) {
        public static Run queued(Job job, Retention keep, Instant now) {
            return new Run(job, Ids.random(), now, keep, "");
        }

        public Run at(String nextStep) {
            return new Run(job, id, queuedAt, keep, nextStep);
        }
    }

    /** The result of the last run, which has succeeded if it has no problems. */
    public record Result(
            Job job, String runId, Instant finishedAt, String summary, List<String> problems, List<String> warnings) {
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
