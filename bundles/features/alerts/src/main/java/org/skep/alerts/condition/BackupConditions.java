package org.skep.alerts.condition;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.skep.alerts.text.Texts;
import org.skep.api.alert.Condition;
import org.skep.api.alert.Severity;
import org.skep.api.swarm.BackupInfo;

/** Finds the conditions of a volume's backups. */
final class BackupConditions {

    private static final Duration MAX_START_DELAY = Duration.ofHours(1);
    private static final Duration MAX_DURATION = Duration.ofHours(6);

    /** After an outage, the leader needs a moment to start the backups that became due. */
    private static final Duration OVERDUE_DELAY = Duration.ofMinutes(1);

    private BackupConditions() {}

    static void check(BackupInfo backup, Instant now, ConditionList conditions) {
        String prefix = "The backup of volume " + backup.volume();
        if (backup.failure().isPresent()) {
            String summary = prefix + " failed: " + backup.failure().get();
            conditions.add(warning("backup-failed", backup, summary, Duration.ZERO));
        }
        Optional<Instant> unfinished = backup.activeSince().filter(time -> now.isAfter(time.plus(MAX_DURATION)));
        Optional<Instant> missed = backup.nextDue().filter(time -> now.isAfter(time.plus(MAX_START_DELAY)));
        if (unfinished.isPresent()) {
            String summary = prefix + " was queued at " + Texts.time(unfinished.get()) + " and has not finished";
            conditions.add(warning("backup-overdue", backup, summary, OVERDUE_DELAY));
        } else if (missed.isPresent() && !backup.schedule().isEmpty()) {
            String summary = prefix + " was due at " + Texts.time(missed.get()) + " and has not started";
            conditions.add(warning("backup-overdue", backup, summary, OVERDUE_DELAY));
        }
    }

    private static Condition warning(String type, BackupInfo backup, String summary, Duration delay) {
        return new Condition(type, backup.volume(), backup.stack(), Severity.WARNING, summary, delay);
    }
}
