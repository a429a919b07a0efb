package org.skep.volumes.command;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.FakeLeader;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.volume.BackupProblem;
import org.skep.protocol.volume.BackupTarget;
import org.skep.protocol.volume.BackupTargetList;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.protocol.volume.VolumeSnapshot;
import org.skep.protocol.volume.VolumeSnapshotList;

/** Records requests. A backup or restore finishes immediately, with the problem that the test has set. */
public final class FakeVolumeBackups {
    public static final String SNAPSHOT_ID = "0123456789abcdef";

    public final List<BackupTarget> targets = new ArrayList<>();
    public final List<VolumeBackupRun> runs = new ArrayList<>();
    public final List<String> cancelled = new ArrayList<>();
    public Optional<BackupProblem> problem = Optional.empty();

    private final FakeControl control;

    FakeVolumeBackups(FakeControl control) {
        this.control = control;
        FakeLeader leader = control.leader;
        leader.on(
                ControlGrpc.getListBackupTargetsMethod(),
                request -> BackupTargetList.newBuilder().addAllTargets(targets).build());
        leader.onChange(ControlGrpc.getCreateBackupTargetMethod(), request -> targets.add(request.getTarget()));
        leader.onChange(
                ControlGrpc.getRemoveBackupTargetMethod(),
                request -> targets.removeIf(target -> target.getName().equals(request.getName())));
        leader.onChange(
                ControlGrpc.getSetVolumeBackupPolicyMethod(),
                request -> change(request.getReference(), changed -> {
                    VolumeSpec.Builder spec = changed.getSpecBuilder().clearBackup();
                    if (request.hasPolicy()) {
                        spec.setBackup(request.getPolicy());
                    }
                }));
        leader.on(
                ControlGrpc.getBackUpVolumeMethod(),
                request -> finish(
                        request.getReference(), VolumeBackupRun.newBuilder().setBackup(request.getPolicy())));
        leader.on(
                ControlGrpc.getRestoreVolumeMethod(),
                request -> finish(
                        request.getReference(), VolumeBackupRun.newBuilder().setRestore(request.getSelection())));
        leader.on(
                ControlGrpc.getForgetVolumeSnapshotsMethod(),
                request -> finish(
                        request.getReference(), VolumeBackupRun.newBuilder().setForget(request.getDeletion())));
        leader.onChange(ControlGrpc.getCancelVolumeBackupMethod(), request -> cancelled.add(request.getReference()));
        leader.on(
                ControlGrpc.getListVolumeSnapshotsMethod(),
                request -> VolumeSnapshotList.newBuilder()
                        .addSnapshots(VolumeSnapshot.newBuilder().setId(SNAPSHOT_ID))
                        .build());
    }

    private VolumeBackupRun finish(String volume, VolumeBackupRun.Builder run) {
        VolumeBackupRun queued = run.setId("run" + runs.size()).build();
        runs.add(queued);
        run.setState(VolumeBackupRun.State.SUCCEEDED)
                .setSnapshotId(SNAPSHOT_ID)
                .setFinishedAt(Times.timestamp(Instant.EPOCH));
        problem.ifPresent(present -> run.setState(VolumeBackupRun.State.FAILED).setProblem(present));
        change(volume, changed -> changed.getBackupBuilder().addRuns(0, run));
        return queued;
    }

    private void change(String reference, Consumer<Volume.Builder> change) {
        Volume volume = control.volumes().get(reference);
        Volume.Builder changed = volume.toBuilder();
        change.accept(changed);
        control.volumes.set(control.volumes.indexOf(volume), changed.build());
    }
}
