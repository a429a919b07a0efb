package org.skep.rules.volume;

import org.skep.protocol.RecoveryPoints;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.volume.PendingRestore;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.protocol.volume.VolumeLocation;

/** The rule for a volume whose record may lack later changes: the record is from a backup, or from a forced manager. */
public final class UnverifiedVolumes {

    private UnverifiedVolumes() {}

    /**
     * The data may have moved since, so the nodes are searched again. A move that was in progress may have ended either
     * way, so none of its data may be deleted as a leftover.
     */
    public static Volume mark(Volume volume) {
        Volume.Builder changed =
                RecoveryPoints.clear(volume).toBuilder().clearLock().clearMove();
        if (volume.hasPendingRestore() && volume.getLocationsCount() == 0) {
            // The chosen node may have received newer data since.
            changed.getPendingRestoreBuilder().getSelectionBuilder().clearNode().clearOverwrite();
        } else if (VolumeLocations.isTracked(volume)) {
            if (volume.hasPendingRestore()) {
                changed.setPendingRestore(PendingRestore.newBuilder()
                        .setObstacle("the result of the restore is unknown; choose the data with"
                                + " \"volume restore\" or \"volume update --use-node\""));
            }
            changed.setSearched(false).setRestored(true);
        }
        if (changed.hasBackup()) {
            // A restore that was queued must not replace the data again.
            changed.getBackupBuilder()
                    .clearRuns()
                    .addAllRuns(volume.getBackup().getRunsList().stream()
                            .filter(VolumeBackupRun::hasFinishedAt)
                            .toList());
        }
        changed.getLocationsBuilderList().stream()
                .filter(location -> VolumeLocations.isLeftover(location.build()))
                .forEach(location -> location.setState(VolumeLocation.State.OUTDATED));
        return changed.build();
    }
}
