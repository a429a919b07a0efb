package org.skep.control.server.volume;

import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.server.InUseCheck;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.node.NodeOperations;
import org.skep.control.support.ControlErrors;
import org.skep.control.support.ReferenceResolver;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.TaskNames;
import org.skep.protocol.TaskState;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.control.UpdateVolumeRequest;
import org.skep.protocol.volume.RelocatePolicy;
import org.skep.protocol.volume.VolumeData;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.protocol.volume.VolumeQuery;
import org.skep.store.View;
import org.skep.store.volume.VolumeLease;
import org.skep.store.volume.VolumeUse;

/** Applies {@code volume update}. */
record VolumeUpdater(ManagerStore store) {
    void update(Volume volume, UpdateVolumeRequest request) {
        if (!VolumeLocations.hasEngineDriver(volume)
                && (!VolumeLocations.hasDriverData(volume)
                        || request.getRelocate() != RelocatePolicy.RELOCATE_POLICY_UNSPECIFIED)) {
            VolumeMoveValidator.requireTracked(volume);
        }
        if (request.getRelocate() == RelocatePolicy.UNRECOGNIZED) {
            throw ControlErrors.notSupported("this relocation policy", "copy, wait or empty");
        }
        if (request.hasUseNode()) {
            useNode(volume, NodeOperations.findByNameOrId(store.view(), request.getUseNode()));
        }
        store.update(tx -> {
            Volume stored = ReferenceResolver.volume(tx, volume.getId());
            Volume.Builder changed = (request.getStartEmpty() ? withoutData(stored, tx) : stored).toBuilder();
            if (request.getRelocate() != RelocatePolicy.RELOCATE_POLICY_UNSPECIFIED) {
                changed.getSpecBuilder().setRelocate(request.getRelocate());
            }
            if (!changed.build().equals(stored)) {
                tx.update(changed.build());
            }
            return null;
        });
    }

    private static Volume withoutData(Volume volume, View view) {
        VolumeLease.requireIdle(volume);
        InUseCheck.check(
                "volume",
                Names.of(volume),
                "task",
                new VolumeUse(view)
                        .liveTasks(volume).stream()
                                .filter(VolumeUse::isActive)
                                // The tasks of other services may run on their own copies, or on empty ones.
                                .filter(task -> VolumeLocations.candidates(volume, "").stream()
                                                .anyMatch(
                                                        copy -> copy.getNodeId().equals(task.getNodeId()))
                                        || !new VolumeUse(view).isWrittenByOtherService(volume, task))
                                // A task that has not started may be about to be rejected because the data is missing.
                                .filter(task -> task.getStatus().getState().getNumber() >= TaskState.STARTING_VALUE)
                                .map(TaskNames::of)
                                .toList());
        // The task must not wait for a search either.
        return VolumeLocations.withoutCurrent(volume).toBuilder()
                .setSearched(true)
                .clearPendingRestore()
                .build();
    }

    /** The tasks restart, because a running task would otherwise go on writing to data that is no longer current. */
    private void useNode(Volume volume, Node node) {
        String name = Names.of(volume);
        VolumeMoveValidator.requireReady(node);
        new VolumeMoveValidator(store.view()).requireRunningTasksCanFollow(volume, node);
        // An empty transaction authorizes the call, because the lease writes to the store directly.
        store.update(tx -> null);
        try (VolumeLease lease = VolumeLease.acquire(store.awaitStore(), volume.getId(), "update")) {
            VolumeNodes nodes = new VolumeNodes(store.broker(), lease::keepAlive);
            boolean tracked = VolumeLocations.isTracked(volume);
            if (tracked ? !nodes.query(node, name, false).getHasContent() : !hasRecordedCopy(volume, node)) {
                throw SkepException.state(
                        "VOLUME_UNCHANGED",
                        "node " + Names.of(node) + " has no data of volume " + name,
                        "\"volume inspect " + name + "\" lists its data");
            }
            if (new VolumeUse(store.view()).liveTasks(volume).stream().anyMatch(task -> !task.getNodeId()
                    .equals(node.getId()))) {
                VolumeRestart.prepare(store.awaitStore(), volume, node, nodes);
                lease.stopTasks();
            }
            if (!tracked) {
                lease.update(stored -> VolumeLocations.with(
                        VolumeLocations.withoutCurrent(stored), node, VolumeLocation.State.CURRENT));
                return;
            }
            VolumeData data = nodes.query(node, name, VolumeQuery.newBuilder().setMark(VolumeQuery.Mark.CURRENT));
            lease.update(stored -> VolumeLocations.switchedTo(stored, node, data));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SkepException.state(
                    ErrorCodes.INTERRUPTED,
                    "the update of volume " + name + " was interrupted",
                    "inspect the volume before you retry");
        }
    }

    /** Compares host names too, because a host that has joined again has a new node ID. */
    private static boolean hasRecordedCopy(Volume volume, Node node) {
        return volume.getLocationsList().stream()
                .anyMatch(copy -> copy.getNodeId().equals(node.getId())
                        || copy.getHostname().equals(node.getDescription().getHostname()));
    }
}
