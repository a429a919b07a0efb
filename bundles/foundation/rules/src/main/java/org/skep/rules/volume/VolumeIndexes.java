package org.skep.rules.volume;

import org.skep.protocol.HostPaths;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.store.TableIndex;

/** The indexes of volumes that several loops use. */
public final class VolumeIndexes {

    /** The volumes that are moving, or whose last move belongs to a drain. */
    public static final TableIndex<Volume> MOVES = TableIndex.matching(
            volume -> VolumeLocations.isMoving(volume) || volume.getMove().getDrain());

    /** The volumes by the IDs of the nodes with their data. */
    public static final TableIndex<Volume> BY_NODE =
            TableIndex.of(volume -> volume.getLocationsList().stream().map(VolumeLocation::getNodeId));

    /** The volumes by the names of the services that a restore has brought them back for. */
    public static final TableIndex<Volume> RESTORED_FOR = TableIndex.of(volume -> volume.getRestoredForList().stream());

    /** The volumes with {@code o=bind} by their host paths. */
    static final TableIndex<Volume> BY_DEVICE =
            TableIndex.of(volume -> HostPaths.device(volume.getSpec().getDriver()).stream());

    public static final TableIndex<Volume> HOST_PATHS = TableIndex.matching(Volume::hasHostPath);

    public static final TableIndex<Volume> PENDING_RESTORES = TableIndex.matching(Volume::hasPendingRestore);

    private VolumeIndexes() {}
}
