package org.skep.backups.command;

import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.backups.coverage.DataInventory;
import org.skep.backups.repository.BackupContent;
import org.skep.backups.restore.PendingVolume;
import org.skep.backups.restore.VolumePlacer;
import org.skep.backups.state.SavedVolume;
import org.skep.protocol.Names;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.value.DecimalSize;
import org.skep.store.View;

/**
 * What a restore will do with each volume.
 *
 * @param state the state after the restore has started
 */
record RestorePlan(BackupContent backup, View state, List<VolumePlacer.Placement> placements) {

    void requireSpace(String hint) {
        placements.stream()
                .filter(VolumePlacer.Placement::lacksSpace)
                .findFirst()
                .ifPresent(placement -> {
                    throw SkepException.state(
                            "NO_SPACE",
                            "cannot restore volume "
                                    + placement.group().volumes().get(0).name() + ": " + placement.obstacle(),
                            "nothing has changed; " + hint);
                });
    }

    List<String> lines() {
        Map<String, SavedVolume> saved =
                backup.volumes().stream().collect(Collectors.toMap(SavedVolume::name, volume -> volume));
        List<String> lines = new ArrayList<>();
        for (VolumePlacer.Placement placement : placements) {
            for (PendingVolume volume : placement.group().volumes()) {
                SavedVolume snapshot = saved.get(volume.name());
                lines.add("  volume " + volume.name() + ": " + DecimalSize.print(snapshot.sizeBytes()) + " from "
                        + snapshot.time().truncatedTo(ChronoUnit.SECONDS)
                        + placement
                                .node()
                                .map(node -> (VolumeLocations.isCurrentOn(volume.volume(), node.getId())
                                                ? ", which OVERWRITES the data on node "
                                                : ", to node ")
                                        + Names.of(node))
                                .orElse(", later: " + placement.obstacle()));
            }
        }
        DataInventory inventory = new DataInventory(state);
        RestoreWaiter.undecided(inventory)
                .forEach(volume -> lines.add("  " + RestoreWaiter.describeUndecided(inventory, volume)));
        return lines;
    }

    static SkepException unreadable(PendingVolume volume, SkepException cause, String hint) {
        return SkepException.external(
                cause.code(),
                "cannot read the snapshot of volume " + volume.name() + ": " + cause.getMessage(),
                "nothing has changed; " + hint,
                cause);
    }
}
