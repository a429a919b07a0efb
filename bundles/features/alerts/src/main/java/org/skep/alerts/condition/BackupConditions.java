package org.skep.alerts.condition;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.skep.alerts.text.Texts;
import org.skep.api.alert.Condition;
import org.skep.api.alert.Severity;
import org.skep.api.swarm.BackupInfo;
import org.skep.api.text.FailureText;

/** Finds the conditions of a volume's backups. */
final class BackupConditions {

    private static final Duration MAX_START_DELAY = Duration.ofHours(1);
    private static final Duration MAX_DURATION = Duration.ofHours(6);

    /** After an outage, the leader needs a moment to start the backups that became due. */
    private static final Duration OVERDUE_DELAY = Duration.ofMinutes(1);

    private BackupConditions() {}

    /** Returns when the backup becomes overdue, unless the volume changes. */
    static Optional<Instant> check(BackupInfo backup, Instant now, Consumer<Condition> found) {
        String prefix = "The backup of volume " + backup.volume();
        if (backup.failure().isPresent()) {
            String summary = prefix + " failed: "
                    + FailureText.describe(backup.failure().get(), "volume inspect " + backup.volume());
            found.accept(warning("backup-failed", backup, summary, Duration.ZERO));
        }
        Optional<Instant> unfinished = backup.activeSince().filter(time -> now.isAfter(time.plus(MAX_DURATION)));
        Optional<Instant> missed = backup.nextDue().filter(time -> now.isAfter(time.plus(MAX_START_DELAY)));
        if (unfinished.isPresent()) {
            String summary = prefix + " was queued at " + Texts.time(unfinished.get()) + " and has not finished";
            found.accept(warning("backup-overdue", backup, summary, OVERDUE_DELAY));
        } else if (missed.isPresent() && !backup.schedule().isEmpty()) {
            String summary = prefix + " was due at " + Texts.time(missed.get()) + " and has not started";
            found.accept(warning("backup-overdue", backup, summary, OVERDUE_DELAY));
        }
        return Stream.concat(
                        backup.activeSince().map(time -> time.plus(MAX_DURATION)).stream(),
                        backup.nextDue().map(time -> time.plus(MAX_START_DELAY)).stream())
                .min(Comparator.naturalOrder());
    }

    private static Condition warning(String type, BackupInfo backup, String summary, Duration delay) {
        return new Condition(type, backup.volume(), backup.stack(), Severity.WARNING, summary, delay);
    }
}
