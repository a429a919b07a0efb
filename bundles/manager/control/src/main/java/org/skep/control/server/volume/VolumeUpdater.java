package org.skep.control.server.volume;

import java.util.List;
import java.util.Optional;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.node.NodeOperations;
import org.skep.control.support.ControlErrors;
import org.skep.control.support.ErrorValues;
import org.skep.control.support.ReferenceResolver;
import org.skep.protocol.HostPaths;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.Service;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.control.UpdateVolumeRequest;
import org.skep.protocol.volume.HostPathState;
import org.skep.protocol.volume.RelocatePolicy;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.protocol.volume.VolumeQuery;
import org.skep.rules.volume.SourceGroup;
import org.skep.rules.volume.Sources;
import org.skep.rules.volume.VolumeLease;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.View;

/** Applies {@code volume update} to a volume or a host path. */
record VolumeUpdater(ManagerStore store, List<SwarmBackupSchedules> schedules) {
    Volume update(UpdateVolumeRequest request) {
        Volume volume = find(store.view(), request.getReference());

        boolean changesPlacement = !request.toBuilder()
                .clearReference()
                .clearSharedWriters()
                .build()
                .equals(UpdateVolumeRequest.getDefaultInstance());
        if (changesPlacement
                && !VolumeLocations.hasEngineDriver(volume)
                && !volume.hasHostPath()
                && !new Sources(store.view()).hasLocalData(volume.getSpec().getDriver(), Optional.of(volume))) {
            VolumeMoveValidator.requireTracked(volume);
        }
        if (request.getRelocate() == RelocatePolicy.UNRECOGNIZED) {
            throw ControlErrors.notSupported("this relocation policy", "copy, wait, restore or empty");
        }
        if (request.getRelocate() == RelocatePolicy.COPY
                && !volume.hasHostPath()
                && !VolumeLocations.hasEngineDriver(volume)) {
            VolumeMoveValidator.requireTracked(volume);
        }
        // Refuse the policy before --use-node has an effect.
        withPolicy(store.unfilteredView(), volume, request);
        Optional<Service> service = findService(store.view(), volume, request);
        if (request.hasUseNode()) {
            useNode(volume, service, NodeOperations.findByNameOrId(store.view(), request.getUseNode()));
        }
        store.update(tx -> {
            Volume stored = find(tx, Names.of(volume));
            if (request.getStartEmpty()) {
                NestedRecords nested = NestedRecords.of(tx, stored, service, "");
                nested.requireNoTasks(tx);
                nested.markUnconfirmed(tx);
            }
            Volume changed = withPolicy(
                    store.localView(),
                    request.getStartEmpty() ? new RecordChange(tx, service).startEmpty(stored) : stored,
                    request);
            if (!changed.equals(stored)) {
                tx.update(changed);
            }
            return null;
        });
        return find(store.view(), Names.of(volume));
    }

    private Volume withPolicy(View view, Volume volume, UpdateVolumeRequest request) {
        VolumeSpec.Builder requested = VolumeSpec.newBuilder().setRelocate(request.getRelocate());
        if (request.hasRestoreAfter()) {
            requested.setRestoreAfter(request.getRestoreAfter());
        }
        Volume changed = RelocateSettings.apply(volume, requested.build()).toBuilder()
                .setSharedWriters(request.hasSharedWriters() ? request.getSharedWriters() : volume.getSharedWriters())
                .build();
        if (request.getRelocate() == RelocatePolicy.RESTORE) {
            RelocateSettings.requireRestorable(changed, new BackupSchedules(view, schedules));
        }
        return changed;
    }

    /** A volume with {@code o=bind} stands for its host path. */
    private static Volume find(View view, String reference) {
        if (reference.startsWith("/")) {
            return view.volumes()
                    .get(HostPaths.id(reference))
                    .orElseThrow(() -> SkepException.state(
                            ErrorCodes.NOT_FOUND,
                            "no task has used the host path " + ErrorValues.sanitize(reference),
                            "\"volume data\" lists the host paths of services"));
        }
        Volume volume = ReferenceResolver.volume(view, reference);
        return HostPaths.device(volume.getSpec().getDriver())
                .flatMap(path -> view.volumes().get(HostPaths.id(path)))
                .orElse(volume);
    }

    private static Optional<Service> findService(View view, Volume volume, UpdateVolumeRequest request) {
        if (request.getService().isEmpty()) {
            if ((request.hasUseNode() || request.getStartEmpty()) && new SourceGroup(view).isDivided(volume)) {
                throw VolumeMoveValidator.refused(
                        "several services have their own data of " + VolumeLocations.describe(volume),
                        "name one service with --service");
            }
            return Optional.empty();
        }
        Service service = ReferenceResolver.resolve("service", request.getService(), view.services(), Names::of);
        if (!new VolumeUse(view).isMountedBy(service, volume)) {
            throw VolumeMoveValidator.refused(
                    "service " + Names.of(service) + " does not mount " + VolumeLocations.describe(volume),
                    "\"volume data\" lists the services of each volume and host path");
        }
        return Optional.of(service);
    }

    /** The tasks restart, because a running task would otherwise go on writing to data that is no longer current. */
    private void useNode(Volume volume, Optional<Service> service, Node node) {
        VolumeMoveValidator.requireReady(node);
        if (service.isEmpty()) {
            new VolumeMoveValidator(store.view()).requireRunningTasksCanFollow(volume, node);
        }
        NestedRecords.of(store.view(), volume, service, node.getId()).requireNoTasks(store.view());
        // An empty transaction authorizes the call, because the lease writes to the store directly.
        store.update(tx -> null);
        try (VolumeLease lease = VolumeLease.acquire(store.awaitStore(), volume.getId(), "update")) {
            VolumeNodes nodes = new VolumeNodes(store.broker(), lease::keepAlive);
            VolumeLocation.Builder location = findData(volume, node, nodes);
            if (service.isPresent()) {
                // The lease would also stop the other services.
                new RecordChange(store.view(), service).requireNoTasksElsewhere(volume, node);
            } else if (new VolumeUse(store.view())
                    .liveTasks(volume).stream()
                            .anyMatch(task -> !task.getNodeId().equals(node.getId()))) {
                VolumeRestart.prepare(store.awaitStore(), volume, node, nodes);
                lease.stopTasks();
            }
            if (VolumeLocations.isTracked(volume)) {
                location.setData(nodes.query(
                        node, Names.of(volume), VolumeQuery.newBuilder().setMark(VolumeQuery.Mark.CURRENT)));
            }
            store.update(tx -> {
                NestedRecords.of(tx, volume, service, node.getId()).markUnconfirmed(tx);
                return null;
            });
            lease.update(stored -> new RecordChange(store.view(), service).useLocation(stored, location.build()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SkepException.state(
                    ErrorCodes.INTERRUPTED,
                    "the update of " + VolumeLocations.describe(volume) + " was interrupted",
                    "run \"volume data\" before you retry");
        }
    }

    /** Returns the node as a location, or throws if the node has no data. */
    private static VolumeLocation.Builder findData(Volume volume, Node node, VolumeNodes nodes)
            throws InterruptedException {
        String name = Names.of(volume);
        VolumeLocation.Builder location = VolumeLocations.on(node, VolumeLocation.newBuilder());
        boolean hasData;
        if (volume.hasHostPath()) {
            VolumeNodes.PathReport found = nodes.queryPath(node, name);
            hasData = found.state() == HostPathState.PATH_PRESENT;
            location.setDirectory(found.directory());
        } else if (VolumeLocations.isTracked(volume)) {
            hasData = nodes.query(node, name, false).getHasContent();
        } else {
            // A host that has joined again has a new node ID.
            hasData = volume.getLocationsList().stream()
                    .anyMatch(copy -> copy.getNodeId().equals(node.getId()) || VolumeLocations.isOnHostOf(copy, node));
        }
        if (!hasData) {
            throw VolumeMoveValidator.refused(
                    "node " + Names.of(node) + " has no data of " + VolumeLocations.describe(volume),
                    volume.hasHostPath()
                            ? "copy the files to that node, or use --start-empty"
                            : "\"volume inspect " + name + "\" lists its data");
        }
        return location;
    }
}
