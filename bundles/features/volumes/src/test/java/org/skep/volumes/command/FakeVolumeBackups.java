package org.skep.volumes.command;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.volume.BackupProblem;
import org.skep.protocol.volume.BackupTarget;
import org.skep.protocol.volume.CreateBackupTargetRequest;
import org.skep.protocol.volume.SnapshotDeletion;
import org.skep.protocol.volume.SnapshotSelection;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.protocol.volume.VolumeSnapshot;
import org.skep.shell.commands.testing.FakeControl;
import org.skep.volumes.VolumeBackups;

/** Records requests. A backup or restore finishes immediately, with the problem that the test has set. */
public final class FakeVolumeBackups implements VolumeBackups {
    public static final String SNAPSHOT_ID = "0123456789abcdef";

    public final List<BackupTarget> targets = new ArrayList<>();
    public final List<VolumeBackupRun> runs = new ArrayList<>();
    public final List<String> cancelled = new ArrayList<>();
    public Optional<BackupProblem> problem = Optional.empty();

    private final FakeControl control;

    FakeVolumeBackups(FakeControl control) {
        this.control = control;
    }

    @Override
    public List<BackupTarget> targets() {
        return List.copyOf(targets);
    }

    @Override
    public void createTarget(CreateBackupTargetRequest request) {
        targets.add(request.getTarget());
    }

    @Override
    public void removeTarget(String name, boolean force) {
        targets.removeIf(target -> target.getName().equals(name));
    }

    @Override
    public void setPolicy(String volume, Optional<VolumeBackupPolicy> policy) {
        change(volume, changed -> {
            VolumeSpec.Builder spec = changed.getSpecBuilder().clearBackup();
            policy.ifPresent(present -> spec.setBackup(present));
        });
    }

    @Override
    public VolumeBackupRun backUp(String volume, VolumeBackupPolicy policy) {
        return finish(volume, VolumeBackupRun.newBuilder().setBackup(policy));
    }

    @Override
    public VolumeBackupRun restore(String volume, SnapshotSelection selection) {
        return finish(volume, VolumeBackupRun.newBuilder().setRestore(selection));
    }

    @Override
    public VolumeBackupRun forget(String volume, SnapshotDeletion deletion) {
        return finish(volume, VolumeBackupRun.newBuilder().setForget(deletion));
    }

    @Override
    public void cancel(String volume) {
        cancelled.add(volume);
    }

    @Override
    public List<VolumeSnapshot> snapshots(String volume, SnapshotSelection selection) {
        return List.of(VolumeSnapshot.newBuilder().setId(SNAPSHOT_ID).build());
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
