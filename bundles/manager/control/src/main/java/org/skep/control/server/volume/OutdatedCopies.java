package org.skep.control.server.volume;

import java.util.Optional;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.volume.VolumeData;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.protocol.volume.VolumeQuery;
import org.skep.rules.StockEngine;
import org.skep.store.Store;

/**
 * Marks the copies of a volume that tasks no longer use, on their nodes. A node rejects a task that expects current data
 * on a marked copy, which happens when the swarm is restored from an earlier backup.
 */
public record OutdatedCopies(Store store, VolumeNodes nodes) {

    /** Does nothing for a current copy, or while the current data is unreachable. */
    public void mark(String volumeId, Node node) throws InterruptedException {
        Optional<Volume> volume = store.view().volumes().get(volumeId).filter(stored -> isOutdatedOn(stored, node));
        if (volume.isEmpty() || StockEngine.runsOn(node)) {
            return;
        }
        String name = Names.of(volume.get());
        VolumeData copy = nodes.query(node, name, false);
        if (!copy.getExists()
                || copy.getMarker().hasOutdatedAt()
                || nodes.findReachableData(volume.get(), store.view())
                        .filter(current -> !VolumeLocations.isSameDirectory(current, copy))
                        .isEmpty()) {
            return;
        }
        nodes.query(node, name, VolumeQuery.newBuilder().setMark(VolumeQuery.Mark.OUTDATED));
        // This takes no lease, which would fail users' commands, so a command may have chosen the copy meanwhile.
        if (store.view()
                .volumes()
                .get(volumeId)
                .filter(stored -> isOutdatedOn(stored, node))
                .isEmpty()) {
            nodes.query(node, name, VolumeQuery.newBuilder().setMark(VolumeQuery.Mark.CURRENT));
        }
    }

    /**
     * An operation other than a move may be about to make the copy current. A copy that a backup of the swarm records as
     * outdated may have become current since that backup.
     */
    private static boolean isOutdatedOn(Volume volume, Node node) {
        return (!volume.hasLock() || VolumeLocations.isMoving(volume))
                && VolumeLocations.find(volume, node.getId())
                        .filter(copy -> copy.getState() == VolumeLocation.State.MOVED
                                || copy.getState() == VolumeLocation.State.OUTDATED && !volume.getRestored())
                        .isPresent();
    }
}
