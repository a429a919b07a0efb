package org.skep.control.server.volume;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.skep.api.SkepException;
import org.skep.protocol.HostPaths;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.protocol.volume.HostPathState;
import org.skep.protocol.volume.VolumeData;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.rules.placement.HostPathSurvey;
import org.skep.rules.volume.DeletionRules;
import org.skep.rules.volume.VolumeIndexes;
import org.skep.store.Kind;
import org.skep.store.Store;
import org.skep.store.View;
import org.skep.store.loop.Batches;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Periodically measures the data of volumes, marks outdated copies, and follows hosts that have joined again. */
public final class VolumeSurvey {
    private static final Logger LOG = LoggerFactory.getLogger(VolumeSurvey.class);

    /** A host can join again this long before its old node is marked as down. */
    private static final Duration DOWN_DETECTION_TIME = Duration.ofMinutes(1);

    private final Store store;
    private final NodeRequestBroker broker;
    private final LocationSchedule schedule;
    private final OldCopyExpiry expiry;

    public VolumeSurvey(Store store, NodeRequestBroker broker, InstantSource clock) {
        this.store = store;
        this.broker = broker;
        this.schedule = new LocationSchedule(clock);
        this.expiry = new OldCopyExpiry(new VolumeNodes(broker, () -> {}), clock);
    }

    public void run() throws InterruptedException {
        HostPathSurvey.completeAll(store, broker);
        expiry.run(store.view());
        schedule.visitDue(store.view(), this::tryVisit);
        List<Volume> unused = store.view().volumes().by(VolumeIndexes.HOST_PATHS).stream()
                .filter(record -> isUnusedRecord(record, store.view()))
                .toList();
        Batches.update(
                store,
                unused,
                (tx, record) -> tx.volumes()
                        .get(record.getId())
                        .filter(stored -> isUnusedRecord(stored, tx))
                        .ifPresent(stored -> tx.delete(Kind.VOLUME, stored.getId())));
    }

    private static boolean isUnusedRecord(Volume record, View view) {
        return record.getLocationsCount() + record.getAssignmentsCount() == 0 && hasNoService(record, view);
    }

    private static boolean hasNoService(Volume record, View view) {
        return record.getHostPath().getUsesMap().keySet().stream()
                .allMatch(id -> view.services().get(id).isEmpty());
    }

    /**
     * The record of a directory outlasts its services until the directory is deleted. A migrated record lacks the
     * directory until a node reports the directory.
     */
    private void checkPath(Volume record, VolumeLocation location, Node node) throws InterruptedException {
        VolumeLocation identified =
                VolumeLocations.on(node, location.toBuilder()).build();
        if (!identified.equals(location)) {
            change(record, location, stored -> VolumeLocations.with(stored, identified));
            return;
        }
        boolean isUnknown = location.hasDirectory()
                && location.getDirectory().getMountPoint().isEmpty();
        boolean isUnused = hasNoService(record, store.view());
        if (!isUnknown && !isUnused) {
            return;
        }
        VolumeNodes.PathReport found = new VolumeNodes(broker, () -> {}).queryPath(node, Names.of(record));
        if (isUnknown && found.state() == HostPathState.PATH_PRESENT) {
            change(
                    record,
                    location,
                    stored -> VolumeLocations.with(
                            stored,
                            location.toBuilder().setDirectory(found.directory()).build()));
        } else if (isUnused && HostPaths.isDeleted(location.getDirectory(), found.state(), found.directory())) {
            change(
                    record,
                    location,
                    stored -> stored.equals(record) ? VolumeLocations.without(stored, node.getId()) : stored);
        }
    }

    /** @return false if the visit is to be repeated soon */
    private boolean tryVisit(Volume volume, VolumeLocation location) throws InterruptedException {
        if (VolumeLocations.hasDriverData(volume)) {
            // Nodes report only on the volumes of the local driver.
            return true;
        }
        try {
            View view = store.view();
            Optional<Node> node = view.nodes().get(location.getNodeId());
            // The leftovers of moves are only marked, because they are about to be deleted.
            boolean leftover = DeletionRules.isDisposable(location);
            if (node.filter(found -> found.getStatus().getState() != NodeStatus.State.DOWN)
                            .isEmpty()
                    && !leftover) {
                followRejoinedHost(volume, location, view);
                return false;
            }
            if (node.filter(VolumeNodes::isReady).isPresent() && volume.hasHostPath()) {
                checkPath(volume, location, node.get());
            } else if (node.filter(VolumeNodes::isReady).isPresent()) {
                new OutdatedCopies(store, new VolumeNodes(broker, () -> {})).mark(volume.getId(), node.get());
                if (leftover) {
                    return true;
                }
                VolumeData data = query(node.get(), volume, true);
                // An engine does not find the volumes of a plug-in that fails.
                if (!data.getExists() && !location.getData().getDriver().isEmpty()) {
                    return true;
                }
                change(
                        volume,
                        location,
                        stored -> staysRecorded(location, data)
                                ? VolumeLocations.with(
                                        stored,
                                        VolumeLocations.on(node.get(), location.toBuilder())
                                                .setData(data)
                                                .build())
                                : VolumeLocations.without(stored, location.getNodeId()));
            }
        } catch (SkepException e) {
            LOG.debug(
                    "cannot check volume {} on {}: {}",
                    Names.of(volume),
                    VolumeLocations.nodeName(location),
                    e.getMessage());
        }
        return true;
    }

    /** Missing current data stays recorded, because tasks must not start without that data. */
    private static boolean staysRecorded(VolumeLocation location, VolumeData data) {
        return switch (location.getState()) {
            case CURRENT -> true;
            case OUTDATED -> data.getHasContent();
            default -> data.getExists();
        };
    }

    /** A host that leaves the swarm and joins again has a new node ID, and still has its data. */
    private void followRejoinedHost(Volume volume, VolumeLocation location, View view) throws InterruptedException {
        // A node that was a member beside the old node is another host, for example a clone of its disk.
        Instant earliestJoin = view.nodes()
                .get(location.getNodeId())
                .map(old -> Times.instant(old.getStatus().getSince()).minus(DOWN_DETECTION_TIME))
                .orElse(Instant.MIN);
        Optional<Node> node = view.nodes().all().stream()
                .filter(found -> VolumeLocations.isOnHostOf(location, found) && VolumeNodes.isReady(found))
                .filter(found -> Times.instant(found.getMeta().getCreatedAt()).isAfter(earliestJoin))
                .filter(found -> !hasOwnedCopy(volume, found))
                .findFirst();
        if (node.isPresent() && hasData(node.get(), volume, location)) {
            change(
                    volume,
                    location,
                    stored -> hasOwnedCopy(stored, node.get())
                            ? stored
                            : VolumeLocations.with(
                                    VolumeLocations.without(stored, location.getNodeId()),
                                    VolumeLocations.on(node.get(), location.toBuilder())
                                            .build()));
        }
    }

    /** A global service mounts the volume on the new node at once. */
    private static boolean hasOwnedCopy(Volume volume, Node node) {
        return VolumeLocations.find(volume, node.getId())
                .filter(copy -> !copy.getPerNode())
                .isPresent();
    }

    /** An empty directory on another host with the same name must not replace the data. */
    private boolean hasData(Node node, Volume volume, VolumeLocation location) throws InterruptedException {
        if (volume.hasHostPath()) {
            VolumeNodes.PathReport found = new VolumeNodes(broker, () -> {}).queryPath(node, Names.of(volume));
            return found.state() == HostPathState.PATH_PRESENT
                    || found.state() == HostPathState.PATH_EMPTY
                            && found.directory().equals(location.getDirectory());
        }
        VolumeData found = query(node, volume, false);
        return found.getHasContent() || VolumeLocations.isSameDirectory(location.getData(), found);
    }

    private VolumeData query(Node node, Volume volume, boolean measure) throws InterruptedException {
        return new VolumeNodes(broker, () -> {}).query(node, Names.of(volume), measure);
    }

    /** Writes nothing if the location has changed since it was read. */
    private void change(Volume volume, VolumeLocation location, UnaryOperator<Volume> change)
            throws InterruptedException {
        store.update(tx -> {
            tx.volumes()
                    .get(volume.getId())
                    .filter(stored -> stored.getLocationsList().contains(location))
                    .ifPresent(stored -> {
                        Volume changed = change.apply(stored);
                        if (!changed.equals(stored)) {
                            tx.update(changed);
                        }
                    });
            return null;
        });
    }
}
