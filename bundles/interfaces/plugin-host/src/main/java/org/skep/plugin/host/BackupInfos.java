package org.skep.plugin.host;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.api.swarm.BackupInfo;
import org.skep.protocol.Annotations;
import org.skep.protocol.Names;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.protocol.volume.VolumeBackupStatus;
import org.skep.rules.volume.VolumeBackupSummary;

/** Presents the backup status of volumes to plug-ins. */
final class BackupInfos {

    private BackupInfos() {}

    static List<BackupInfo> of(Stream<Volume> volumes) {
        return volumes.filter(volume -> !volume.getPendingDelete())
                .filter(volume -> volume.getSpec().hasBackup()
                        || volume.getBackup().hasLastBackup()
                        || backupRuns(volume).findAny().isPresent())
                .map(BackupInfos::toBackupInfo)
                .sorted(Comparator.comparing(BackupInfo::volume))
                .toList();
    }

    private static BackupInfo toBackupInfo(Volume volume) {
        Annotations annotations = volume.getSpec().getAnnotations();
        VolumeBackupStatus status = volume.getBackup();
        return new BackupInfo(
                annotations.getName(),
                Names.stackOf(annotations),
                volume.getSpec().getBackup().getSchedule(),
                volume.getSpec().getBackup().getTimezone(),
                status.hasNextRunAt() ? Optional.of(Times.instant(status.getNextRunAt())) : Optional.empty(),
                backupRuns(volume)
                        .filter(run -> !isFinished(run))
                        .findFirst()
                        .map(run -> Times.instant(run.getQueuedAt())),
                status.hasLastBackup()
                        ? Optional.of(Times.instant(status.getLastBackup().getFinishedAt()))
                        : Optional.empty(),
                backupRuns(volume)
                        .filter(BackupInfos::isFinished)
                        .findFirst()
                        .filter(run -> run.getState() == VolumeBackupRun.State.FAILED)
                        .map(run -> run.getProblem().getMessage()));
    }

    /** Backups of the swarm have their own alerts. */
    private static Stream<VolumeBackupRun> backupRuns(Volume volume) {
        return new VolumeBackupSummary(volume).ownBackups();
    }

    private static boolean isFinished(VolumeBackupRun run) {
        return run.getState() == VolumeBackupRun.State.SUCCEEDED || run.getState() == VolumeBackupRun.State.FAILED;
    }
}
