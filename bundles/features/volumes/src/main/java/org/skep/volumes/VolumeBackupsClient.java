package org.skep.volumes;

import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.control.LeaderCalls;
import org.skep.control.LeaderStub;
import org.skep.protocol.control.ListRequest;
import org.skep.protocol.volume.BackupTarget;
import org.skep.protocol.volume.BackupTargetList;
import org.skep.protocol.volume.CreateBackupTargetRequest;
import org.skep.protocol.volume.ForgetSnapshotsRequest;
import org.skep.protocol.volume.RemoveBackupTargetRequest;
import org.skep.protocol.volume.SnapshotDeletion;
import org.skep.protocol.volume.SnapshotSelection;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.protocol.volume.VolumeBackupRequest;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.protocol.volume.VolumeSnapshot;
import org.skep.protocol.volume.VolumeSnapshotList;
import org.skep.protocol.volume.VolumeSnapshotRequest;

/** Implements {@link VolumeBackups} with calls to the leader. */
@Component
public final class VolumeBackupsClient implements VolumeBackups {

    private final LeaderCalls calls;

    @Activate
    public VolumeBackupsClient(@Reference LeaderCalls calls) {
        this.calls = calls;
    }

    @Override
    public List<BackupTarget> targets() {
        return calls.leader()
                .list(
                        leader -> leader.listBackupTargets(ListRequest.getDefaultInstance()),
                        BackupTargetList::getTargetsList);
    }

    @Override
    public void createTarget(CreateBackupTargetRequest request) {
        calls.leader().call(leader -> leader.createBackupTarget(request));
    }

    @Override
    public void removeTarget(String name, boolean force) {
        calls.leader()
                .call(leader -> leader.removeBackupTarget(RemoveBackupTargetRequest.newBuilder()
                        .setName(name)
                        .setForce(force)
                        .build()));
    }

    @Override
    public void setPolicy(String volume, Optional<VolumeBackupPolicy> policy) {
        VolumeBackupRequest.Builder request = VolumeBackupRequest.newBuilder().setReference(volume);
        policy.ifPresent(present -> request.setPolicy(present));
        calls.leader().call(leader -> leader.setVolumeBackupPolicy(request.build()));
    }

    @Override
    public VolumeBackupRun backUp(String volume, VolumeBackupPolicy policy) {
        return calls.leader()
                .call(leader -> leader.backUpVolume(VolumeBackupRequest.newBuilder()
                        .setReference(volume)
                        .setPolicy(policy)
                        .build()));
    }

    @Override
    public VolumeBackupRun restore(String volume, SnapshotSelection selection) {
        return calls.leader().call(leader -> leader.restoreVolume(request(volume, selection)));
    }

    @Override
    public VolumeBackupRun forget(String volume, SnapshotDeletion deletion) {
        return calls.leader()
                .call(leader -> leader.forgetVolumeSnapshots(ForgetSnapshotsRequest.newBuilder()
                        .setReference(volume)
                        .setDeletion(deletion)
                        .build()));
    }

    @Override
    public void cancel(String volume) {
        calls.leader().call(leader -> leader.cancelVolumeBackup(LeaderStub.reference(volume)));
    }

    @Override
    public List<VolumeSnapshot> snapshots(String volume, SnapshotSelection selection) {
        return calls.leader()
                .list(
                        leader -> leader.listVolumeSnapshots(request(volume, selection)),
                        VolumeSnapshotList::getSnapshotsList);
    }

    private static VolumeSnapshotRequest request(String volume, SnapshotSelection selection) {
        return VolumeSnapshotRequest.newBuilder()
                .setReference(volume)
                .setSelection(selection)
                .build();
    }
}
