package org.skep.backups.job;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.Control;
import org.skep.control.LeaderStub;
import org.skep.protocol.Volume;
import org.skep.protocol.volume.BackupProblem;
import org.skep.protocol.volume.ForgetSnapshotsRequest;
import org.skep.protocol.volume.SnapshotDeletion;
import org.skep.protocol.volume.SnapshotSelection;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.protocol.volume.VolumeBackupRequest;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.protocol.volume.VolumeSnapshotRequest;
import org.skep.shell.commands.progress.WaitLoop;
import org.skep.store.View;
import org.skep.store.volume.VolumeLease;

/** Has the bundle {@code org.skep.volumes} back up or test a volume, and waits for the result. */
record VolumeRuns(Supplier<View> state, Control control, RunContext context) {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    VolumeBackupRun backUp(Volume volume) throws InterruptedException {
        VolumeBackupPolicy.Builder policy = volume.getSpec().getBackup().toBuilder()
                .clearSchedule()
                .clearTimezone()
                .clearKeep()
                .setTarget(context.targetName())
                .setSwarmBackupId(context.run().id());
        return run(
                volume.getId(),
                leader -> leader.backUpVolume(VolumeBackupRequest.newBuilder()
                        .setReference(volume.getId())
                        .setPolicy(policy)
                        .build()));
    }

    void verify(Volume volume, String snapshot) throws InterruptedException {
        SnapshotSelection.Builder selection =
                SnapshotSelection.newBuilder().setTarget(context.targetName()).setSnapshot(snapshot);
        run(
                volume.getId(),
                leader -> leader.verifyVolumeBackup(VolumeSnapshotRequest.newBuilder()
                        .setReference(volume.getId())
                        .setSelection(selection)
                        .build()));
    }

    void forget(String volumeId, List<String> snapshots) throws InterruptedException {
        SnapshotDeletion.Builder deletion = SnapshotDeletion.newBuilder()
                .setRepository(SnapshotSelection.newBuilder().setTarget(context.targetName()))
                .addAllSnapshotIds(snapshots);
        run(
                volumeId,
                leader -> leader.forgetVolumeSnapshots(ForgetSnapshotsRequest.newBuilder()
                        .setReference(volumeId)
                        .setDeletion(deletion)
                        .build()));
    }

    private VolumeBackupRun run(String volumeId, LeaderStub.LeaderCall<VolumeBackupRun> request)
            throws InterruptedException {
        String id = WaitLoop.every(POLL_INTERVAL, () -> queue(volumeId, request))
                .until(Optional::isPresent)
                .orElseThrow()
                .getId();
        VolumeBackupRun run =
                WaitLoop.every(POLL_INTERVAL, () -> read(volumeId, id)).until(VolumeBackupRun::hasFinishedAt);
        run.getWarningsList().forEach(context::warn);
        if (run.getState() != VolumeBackupRun.State.SUCCEEDED) {
            BackupProblem problem = run.getProblem();
            throw SkepException.state(problem.getCode(), problem.getMessage(), problem.getHint());
        }
        return run;
    }

    /** Returns empty while the volume is busy, for example with its own scheduled backup. */
    private Optional<VolumeBackupRun> queue(String volumeId, LeaderStub.LeaderCall<VolumeBackupRun> request) {
        try {
            return VolumeLease.isIdle(volume(volumeId))
                    ? Optional.of(control.leader().call(request))
                    : Optional.empty();
        } catch (SkepException e) {
            if (e.code().equals(ErrorCodes.VOLUME_BUSY)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private VolumeBackupRun read(String volumeId, String runId) {
        return volume(volumeId).getBackup().getRunsList().stream()
                .filter(run -> run.getId().equals(runId))
                .findFirst()
                .orElseThrow(() -> SkepException.state(
                        ErrorCodes.OUTCOME_UNKNOWN, "the volume does not record the operation", ""));
    }

    private Volume volume(String id) {
        return state.get()
                .volumes()
                .get(id)
                .orElseThrow(() -> SkepException.state(ErrorCodes.NOT_FOUND, "the volume was removed", ""));
    }
}
