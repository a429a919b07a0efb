package org.skep.volumes;

import java.util.List;
import java.util.Optional;
import org.skep.protocol.volume.BackupTarget;
import org.skep.protocol.volume.CreateBackupTargetRequest;
import org.skep.protocol.volume.SnapshotDeletion;
import org.skep.protocol.volume.SnapshotSelection;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.protocol.volume.VolumeSnapshot;

/**
 * Manages backup targets, and backs up and restores volumes. Backups and restores run in the background; the volume
 * object records their state.
 */
public interface VolumeBackups {

    List<BackupTarget> targets();

    void createTarget(CreateBackupTargetRequest request);

    /** Removes a target from the swarm. Its repositories are not changed. */
    void removeTarget(String name, boolean force);

    /** Stores the backup settings of a volume, or removes them if the policy is empty. */
    void setPolicy(String volume, Optional<VolumeBackupPolicy> policy);

    /** Queues a backup, and returns the queued run. */
    VolumeBackupRun backUp(String volume, VolumeBackupPolicy policy);

    /** Queues a restore, and returns the queued run. */
    VolumeBackupRun restore(String volume, SnapshotSelection selection);

    /** Queues the deletion of snapshots, and returns the queued run. */
    VolumeBackupRun forget(String volume, SnapshotDeletion deletion);

    /** Requests the end of the volume's queued or running backup or restore. */
    void cancel(String volume);

    /** Returns the snapshots in a repository, oldest first. */
    List<VolumeSnapshot> snapshots(String volume, SnapshotSelection selection);
}
