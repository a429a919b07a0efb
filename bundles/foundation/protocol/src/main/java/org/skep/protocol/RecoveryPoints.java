package org.skep.protocol;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.skep.protocol.volume.RecoveryPoint;

/** Reads and changes the snapshots from which the policy {@code restore} may replace a volume's data. */
public final class RecoveryPoints {
    private RecoveryPoints() {}

    public static Optional<RecoveryPoint> inTarget(Volume volume, String target) {
        return volume.getBackup().getRecoveryPointsList().stream()
                .filter(point -> point.getTarget().equals(target))
                .findFirst();
    }

    /** Replaces the recovery point in the same target. */
    public static Volume with(Volume volume, RecoveryPoint point) {
        Volume.Builder changed = without(volume, old -> old.getTarget().equals(point.getTarget())).toBuilder();
        changed.getBackupBuilder().addRecoveryPoints(point);
        return changed.build();
    }

    public static Volume without(Volume volume, Predicate<RecoveryPoint> removed) {
        List<RecoveryPoint> kept = volume.getBackup().getRecoveryPointsList().stream()
                .filter(removed.negate())
                .toList();
        return volume.toBuilder()
                .setBackup(volume.getBackup().toBuilder().clearRecoveryPoints().addAllRecoveryPoints(kept))
                .build();
    }

    /** Call this when other data replaces the current data, because a restore would undo that decision. */
    public static Volume clear(Volume volume) {
        return volume.hasBackup()
                ? volume.toBuilder()
                        .setBackup(volume.getBackup().toBuilder()
                                .clearRecoveryPoints()
                                .clearFailover())
                        .build()
                : volume;
    }
}
