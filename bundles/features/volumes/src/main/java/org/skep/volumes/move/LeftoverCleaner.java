package org.skep.volumes.move;

import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.control.server.volume.LocationSchedule;
import org.skep.control.server.volume.VolumeNodes;
import org.skep.control.server.volume.VolumePoller;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.protocol.volume.VolumeBackupStep;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.rules.volume.VolumeLease;
import org.skep.store.Store;
import org.skep.store.View;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Cleans up after moves and restores on nodes that were unreachable when the operation ended. */
final class LeftoverCleaner {

    private static final Logger LOG = LoggerFactory.getLogger(LeftoverCleaner.class);

    private final Store store;
    private final NodeRequestBroker broker;
    private final LocationSchedule schedule;

    LeftoverCleaner(Store store, NodeRequestBroker broker, InstantSource clock) {
        this.store = store;
        this.broker = broker;
        this.schedule = new LocationSchedule(clock);
    }

    void run() throws InterruptedException {
        View view = store.view();
        for (Volume volume : VolumePoller.volumesOnNodes(view).stream().toList()) {
            if (VolumeLease.isIdle(volume)) {
                cleanUpRestores(volume, view);
            }
        }
        schedule.visitDue(view, this::cleanUpMove);
    }

    private boolean cleanUpMove(Volume volume, VolumeLocation location) throws InterruptedException {
        if (!VolumeCleanup.leftovers(volume, store.view()).contains(location)) {
            // The check is cheap, and a location also becomes a leftover when its node is removed.
            return false;
        }
        try (VolumeLease lease = VolumeLease.acquire(store, volume.getId(), "cleanup")) {
            new VolumeCleanup(store, new VolumeNodes(broker, lease::keepAlive), lease).run(List.of(volume.getId()));
        } catch (SkepException e) {
            LOG.debug("cannot clean up volume {}: {}", Names.of(volume), e.getMessage());
        }
        return true;
    }

    private void cleanUpRestores(Volume volume, View view) throws InterruptedException {
        VolumeNodes nodes = new VolumeNodes(broker, () -> {});
        for (String nodeId : volume.getBackup().getRestoreNodeIdsList()) {
            Optional<Node> node = view.nodes().get(nodeId);
            if (node.isPresent() && !VolumeNodes.isReady(node.get())) {
                continue;
            }
            try {
                if (node.isPresent()
                        && nodes.query(node.get(), Names.of(volume), false).getExists()) {
                    cleanUpRestore(nodes, node.get(), Names.of(volume));
                }
                store.update(tx -> {
                    tx.volumes()
                            .get(volume.getId())
                            .filter(VolumeLease::isIdle)
                            .ifPresent(stored -> tx.update(VolumeLocations.withRestoreFiles(stored, nodeId, false)));
                    return null;
                });
            } catch (SkepException e) {
                LOG.debug("cannot clean up a restore of volume {}: {}", Names.of(volume), e.getMessage());
            }
        }
    }

    private static void cleanUpRestore(VolumeNodes nodes, Node node, String name) throws InterruptedException {
        VolumeBackupStep.Builder step = VolumeBackupStep.newBuilder()
                .setAction(VolumeBackupStep.Action.CLEAN_UP)
                .setVolume(name);
        FromNode response = nodes.ask(node, ReachRequest.newBuilder().setVolumeBackup(step));
        VolumeNodes.check(node, response.getVolumeBackup().getProblem().getMessage());
    }
}
