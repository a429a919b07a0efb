package org.skep.control.server.volume;

import java.time.Duration;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.control.schedule.CronSchedule;
import org.skep.protocol.Names;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.volume.SnapshotRetention;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.rules.volume.DeletionRules;
import org.skep.store.View;

/** Validates the backup settings of a volume. */
public final class BackupPolicyValidator {
    private static final Duration MAX_TIMEOUT = Duration.ofDays(7);
    private static final Duration MIN_PAUSE = Duration.ofMillis(1);
    private static final Duration MAX_PAUSE = Duration.ofMinutes(10);
    private static final int MAX_POLICY_BYTES = 8 * 1024;

    private BackupPolicyValidator() {}

    /** Checks the settings that a volume stores. Backups of the swarm also use settings without a target. */
    public static void checkStored(View view, Volume volume, VolumeBackupPolicy policy) {
        if (!policy.getSwarmBackupId().isEmpty()) {
            throw invalid("the backup settings of a volume cannot name a backup of the swarm", "");
        }
        check(view, volume, policy);
    }

    /** Checks the settings, that their target exists, and that the volume can be backed up. */
    public static void check(View view, Volume volume, VolumeBackupPolicy policy) {
        requireTracked(volume);
        if (!policy.getTarget().isEmpty()) {
            new BackupTargets(view).secret(policy.getTarget());
        } else if (!policy.getSchedule().isEmpty() || !DeletionRules.keepsAll(policy)) {
            throw noTarget(volume);
        }
        if (policy.getVerifyCount() > 0 && policy.getVerify(0).isBlank()) {
            throw invalid("the verify command starts with an empty argument", "name a program");
        }
        if (policy.getSerializedSize() > MAX_POLICY_BYTES) {
            throw invalid("the backup settings exceed " + MAX_POLICY_BYTES + " bytes", "shorten the commands");
        }
        if (!policy.getSchedule().isEmpty()) {
            CronSchedule.parse(policy.getSchedule(), policy.getTimezone());
        } else if (!policy.getTimezone().isEmpty()) {
            throw invalid("a time zone requires a schedule", "");
        }
        long timeoutSeconds = policy.getTimeout().getSeconds();
        if (policy.hasTimeout() && (timeoutSeconds < 1 || timeoutSeconds > MAX_TIMEOUT.toSeconds())) {
            throw invalid("the backup timeout must be between 1s and " + MAX_TIMEOUT.toHours() + "h", "");
        }
        Duration pause = Times.duration(policy.getMaxPause());
        if (policy.hasMaxPause() && (pause.compareTo(MIN_PAUSE) < 0 || pause.compareTo(MAX_PAUSE) > 0)) {
            throw invalid("the pause limit must be between 1ms and " + MAX_PAUSE.toMinutes() + "m", "");
        }
        checkRetention(policy.getKeep());
    }

    public static void checkRetention(SnapshotRetention keep) {
        if (Stream.of(
                        keep.getLast(),
                        keep.getHourly(),
                        keep.getDaily(),
                        keep.getWeekly(),
                        keep.getMonthly(),
                        keep.getYearly())
                .anyMatch(count -> count < 0)) {
            throw invalid("the number of snapshots to keep must not be negative", "");
        }
    }

    public static void requireTracked(Volume volume) {
        if (!VolumeLocations.isTracked(volume.getSpec().getDriver())) {
            throw invalid(
                    "volume " + Names.of(volume)
                            + " cannot be backed up or restored: it does not use the local driver without options",
                    "back up the storage that the volume refers to");
        }
    }

    public static SkepException noTarget(Volume volume) {
        return invalid(
                "volume " + Names.of(volume) + " has no backup target",
                "specify a target with --target; \"backup-target ls\" lists the targets");
    }

    private static SkepException invalid(String message, String hint) {
        return SkepException.user("INVALID_ARGUMENT", message, hint);
    }
}
