package org.skep.volumes.move;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.skep.api.SkepException;
import org.skep.control.server.volume.VolumeNodes;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.volume.VolumeData;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.rules.volume.DeletionRules;
import org.skep.rules.volume.VolumeLease;
import org.skep.store.Store;
import org.skep.store.View;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes the data that moves have left: the source of a completed move, and the destination of a failed move. */
record VolumeCleanup(Store store, VolumeNodes nodes, VolumeLease lease) {
    private static final Logger LOG = LoggerFactory.getLogger(VolumeCleanup.class);

    /** Returns the leftovers that can be deleted now. The source of a move stays if it is an external volume. */
    static List<VolumeLocation> leftovers(Volume volume, View view) {
        return volume.getLocationsList().stream()
                .filter(DeletionRules::isDisposable)
                .filter(location -> view.nodes()
                        .get(location.getNodeId())
                        .map(VolumeNodes::isReady)
                        .orElse(true))
                .toList();
    }

    /** A leftover that cannot be deleted stays recorded, for a later attempt. */
    void run(List<String> volumeIds) throws InterruptedException {
        for (String id : volumeIds) {
            Volume volume = store.view().volumes().get(id).orElseThrow();
            for (VolumeLocation location : leftovers(volume, store.view())) {
                try {
                    delete(volume, location);
                } catch (SkepException e) {
                    LOG.debug(
                            "cannot delete volume {} on {} yet: {}",
                            Names.of(volume),
                            VolumeLocations.nodeName(location),
                            e.getMessage());
                }
            }
        }
    }

    private void delete(Volume volume, VolumeLocation location) throws InterruptedException {
        String name = Names.of(volume);
        Optional<Node> node = store.view().nodes().get(location.getNodeId());
        if (node.isEmpty()) {
            change(volume, location, stored -> VolumeLocations.without(stored, location.getNodeId()));
            return;
        }
        Optional<VolumeData> current = nodes.findReachableData(volume, store.view());
        if (current.isEmpty()) {
            // The leftover may be the last copy.
            return;
        }
        if (VolumeLocations.isSameDirectory(current.get(), nodes.query(node.get(), name, false))) {
            change(volume, location, stored -> VolumeLocations.without(stored, location.getNodeId()));
            return;
        }
        try {
            nodes.delete(node.get(), name, /* external= */ false);
        } catch (SkepException e) {
            LOG.debug("volume {} was not deleted: {}", name, e.getMessage());
        }
        VolumeData left = nodes.query(node.get(), name, false);
        if (!left.getExists() || left.getExternal() && !left.getHasContent()) {
            change(volume, location, stored -> VolumeLocations.without(stored, location.getNodeId()));
        } else if (left.getExternal()) {
            VolumeData data = location.getData().toBuilder().mergeFrom(left).build();
            change(
                    volume,
                    location,
                    stored -> VolumeLocations.with(
                            stored,
                            location.toBuilder()
                                    .setState(VolumeLocation.State.MOVED)
                                    .setData(data)
                                    .build()));
        }
    }

    private void change(Volume volume, VolumeLocation location, UnaryOperator<Volume> change)
            throws InterruptedException {
        lease.update(stored ->
                stored.getId().equals(volume.getId()) && !VolumeLocations.mustKeepData(stored, location.getNodeId())
                        ? change.apply(stored)
                        : stored);
    }
}
