package org.skep.docker.json;

import java.util.List;
import java.util.Map;
import org.skep.protocol.Volume;
import org.skep.protocol.volume.BackupTarget;
import org.skep.protocol.volume.Consistency;
import org.skep.protocol.volume.Failover;
import org.skep.protocol.volume.SnapshotRetention;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.protocol.volume.VolumeBackupStatus;

/** Converts backup targets and the backup state of volumes to JSON, for {@code inspect}. */
public final class VolumeBackupTree {

    private VolumeBackupTree() {}

    public static Map<String, Object> of(BackupTarget target) {
        return new Tree()
                .put("Name", target.getName())
                .put("CreatedAt", Tree.time(target.getCreatedAt()))
                .put("Repository", target.getRepository())
                .put("Options", Tree.sorted(target.getOptionsMap()))
                .put("Variables", List.copyOf(target.getVariableNamesList()))
                .build();
    }

    static boolean hasBackups(Volume volume) {
        return volume.getSpec().hasBackup() || volume.getBackup().getRunsCount() > 0;
    }

    static Map<String, Object> backups(Volume volume) {
        VolumeBackupStatus status = volume.getBackup();
        return new Tree()
                .has(volume.getSpec().hasBackup(), "Policy", volume.getSpec().getBackup(), VolumeBackupTree::policy)
                .has(status.hasNextRunAt(), "NextRunAt", status.getNextRunAt(), Tree::time)
                .has(status.hasLastBackup(), "LastBackup", status.getLastBackup(), VolumeBackupTree::run)
                .put("Runs", Tree.list(status.getRunsList(), VolumeBackupTree::run))
                .build();
    }

    private static Map<String, Object> policy(VolumeBackupPolicy policy) {
        SnapshotRetention keep = policy.getKeep();
        return new Tree()
                .put("Target", policy.getTarget())
                .some("Schedule", policy.getSchedule())
                .some("Timezone", policy.getTimezone())
                .put("Mode", Tree.word(policy.getMode()))
                .some("Before", List.copyOf(policy.getBeforeList()))
                .some("Verify", List.copyOf(policy.getVerifyList()))
                .put("Exclude", policy.getExclude())
                .has(policy.hasTimeout(), "Timeout", policy.getTimeout(), Tree::nanos)
                .has(policy.hasMaxPause(), "MaxPause", policy.getMaxPause(), Tree::nanos)
                .put(
                        "Keep",
                        new Tree()
                                .some("Last", keep.getLast())
                                .some("Hourly", keep.getHourly())
                                .some("Daily", keep.getDaily())
                                .some("Weekly", keep.getWeekly())
                                .some("Monthly", keep.getMonthly())
                                .some("Yearly", keep.getYearly())
                                .build())
                .build();
    }

    private static Map<String, Object> run(VolumeBackupRun run) {
        return new Tree()
                .put("Operation", Tree.word(run.getOperationCase()))
                .put("Target", target(run))
                .put("Scheduled", run.getScheduled())
                .some("SwarmBackup", run.getBackup().getSwarmBackupId())
                .put("State", Tree.word(run.getState()))
                .some("Step", run.getStep())
                .put("QueuedAt", Tree.time(run.getQueuedAt()))
                .has(run.hasFinishedAt(), "FinishedAt", run.getFinishedAt(), Tree::time)
                .some("Snapshot", run.getSnapshotId())
                .some("Series", run.getSeries())
                .some("Size", run.getSizeBytes())
                .has(
                        run.getConsistency() != Consistency.CONSISTENCY_UNKNOWN,
                        "Consistent",
                        run.getConsistency(),
                        Consistency.CONSISTENT::equals)
                .has(run.hasPause(), "Pause", run.getPause(), Tree::nanos)
                .has(run.hasFailover(), "LostNode", run.getFailover(), Failover::getHostname)
                .some("Error", run.getProblem().getMessage())
                .some("Output", run.getProblem().getOutput())
                .some("Warnings", List.copyOf(run.getWarningsList()))
                .build();
    }

    private static String target(VolumeBackupRun run) {
        return switch (run.getOperationCase()) {
            case RESTORE -> run.getRestore().getTarget();
            case VERIFY -> run.getVerify().getTarget();
            case FORGET -> run.getForget().getRepository().getTarget();
            case BACKUP, OPERATION_NOT_SET -> run.getBackup().getTarget();
        };
    }
}
