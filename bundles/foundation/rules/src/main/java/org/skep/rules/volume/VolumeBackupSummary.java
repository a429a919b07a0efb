package org.skep.rules.volume;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.protocol.volume.VolumeBackupStatus;

/** Describes the backups of a volume for lists. */
public record VolumeBackupSummary(Volume volume) {

    /** The step in which restic reads the volume. */
    public static final String SAVING_STEP = "saving the data";

    public static final String COPYING_STEP = "making a local copy";

    /** Returns the time at which the last successful backup finished. */
    public Optional<Instant> lastSuccess() {
        return Optional.of(volume.getBackup())
                .filter(VolumeBackupStatus::hasLastBackup)
                .map(status -> Times.instant(status.getLastBackup().getFinishedAt()));
    }

    /** Returns whether the newest finished backup has failed. */
    public boolean lastFailed() {
        return volume.getBackup().getRunsList().stream()
                .filter(run -> run.hasBackup() && run.hasFinishedAt())
                .findFirst()
                .filter(VolumeBackupRun::hasProblem)
                .isPresent();
    }

    /** Returns the backups that are not parts of backups of the swarm, newest first. */
    public Stream<VolumeBackupRun> ownBackups() {
        return volume.getBackup().getRunsList().stream()
                .filter(run ->
                        run.hasBackup() && run.getBackup().getSwarmBackupId().isEmpty());
    }

    /** Returns how long a run may delay other volumes. Transfers would compete for the network and the disks. */
    public static Duration stallTime(VolumeBackupRun run) {
        if (run.hasRestore() || List.of(COPYING_STEP, SAVING_STEP).contains(run.getStep())) {
            return Duration.ofHours(1);
        }
        return Duration.ofMinutes(run.hasVerify() ? 10 : 1);
    }

    /** Names the operation of a run. */
    public static String noun(VolumeBackupRun run) {
        return switch (run.getOperationCase()) {
            case RESTORE -> "restore";
            case VERIFY -> "restore test";
            case FORGET -> "snapshot deletion";
            case BACKUP, OPERATION_NOT_SET -> "backup";
        };
    }
}
