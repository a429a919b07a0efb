package org.skep.control.server.volume;

import java.time.Duration;
import org.skep.api.SkepException;
import org.skep.protocol.Names;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.volume.RelocatePolicy;
import org.skep.protocol.volume.VolumeBackupPolicy;

/** Changes and checks the relocation policy of a volume. */
public final class RelocateSettings {
    private static final Duration DEFAULT_DELAY = Duration.ofMinutes(5);
    /** A shorter delay would end before the nodes have reconnected to a new leader. */
    private static final Duration MIN_DELAY = Duration.ofSeconds(10);

    private static final Duration MAX_DELAY = Duration.ofDays(7);

    private RelocateSettings() {}

    /** Takes over the policy and the delay, as far as the requested specification has these settings. */
    public static Volume apply(Volume volume, VolumeSpec requested) {
        VolumeSpec.Builder spec = volume.getSpec().toBuilder();
        if (requested.getRelocateValue() != RelocatePolicy.RELOCATE_POLICY_UNSPECIFIED_VALUE) {
            spec.setRelocateValue(requested.getRelocateValue());
        }
        if (spec.getRelocate() != RelocatePolicy.RESTORE) {
            if (requested.hasRestoreAfter()) {
                throw invalid("restore-after requires the policy restore", "also set relocate to restore");
            }
            spec.clearRestoreAfter();
        } else if (requested.hasRestoreAfter()) {
            long seconds = requested.getRestoreAfter().getSeconds();
            if (seconds < MIN_DELAY.toSeconds() || seconds > MAX_DELAY.toSeconds()) {
                throw invalid(
                        "restore-after must be between " + MIN_DELAY.toSeconds() + "s and " + MAX_DELAY.toHours() + "h",
                        "");
            }
            spec.setRestoreAfter(requested.getRestoreAfter());
        } else if (!spec.hasRestoreAfter()) {
            spec.setRestoreAfter(Times.duration(DEFAULT_DELAY));
        }
        return volume.toBuilder().setSpec(spec).build();
    }

    /** Refuses the policy {@code restore} for a volume that no schedule saves consistently. */
    static void requireRestorable(Volume volume, BackupSchedules schedules) {
        if (volume.getSpec().getRelocate() == RelocatePolicy.RESTORE) {
            VolumeMoveValidator.requireTracked(volume);
            requireSchedule(volume, schedules);
        }
    }

    public static void requireSchedule(Volume volume, BackupSchedules schedules) {
        String name = Names.of(volume);
        if (schedules.all(volume).findAny().isEmpty()) {
            throw invalid(
                    "the policy restore requires a backup schedule for volume " + name,
                    "run \"backup schedule CRON --volume " + name
                            + " --target TARGET\", or set x-skep.backup.schedule");
        }
        if (volume.getSpec().getBackup().getMode() == VolumeBackupPolicy.Mode.LIVE) {
            throw invalid(
                    "the policy restore requires consistent snapshots, but volume " + name
                            + " has the backup mode live",
                    "use the mode pause or stop");
        }
    }

    private static SkepException invalid(String message, String hint) {
        return SkepException.user("INVALID_ARGUMENT", message, hint);
    }
}
