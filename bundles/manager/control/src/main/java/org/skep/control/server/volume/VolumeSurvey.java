package org.skep.control.server.volume;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.skep.api.SkepException;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.protocol.volume.VolumeData;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.store.Store;
import org.skep.store.View;
import org.skep.store.volume.VolumeLease;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Periodically measures the data of volumes, and cleans up after operations on nodes that were unreachable. */
final class VolumeSurvey {
    static final Duration INTERVAL = Duration.ofSeconds(5);

    /** Measuring reads every directory, so the interval for a location doubles up to this limit. */
    private static final Duration MAX_INTERVAL = Duration.ofMinutes(10);

    private static final Logger LOG = LoggerFactory.getLogger(VolumeSurvey.class);

    /** If any of these values changes, the location's interval starts again. */
    private record Key(
            String volumeId,
            String nodeId,
            VolumeLocation.State state,
            boolean nodeReady,
            String moveId,
            boolean restored) {}

    private record Schedule(Instant next, Duration interval) {}

    private final Store store;
    private final NodeRequestBroker broker;
    private final InstantSource clock;
    private Map<Key, Schedule> schedules = new HashMap<>();

    VolumeSurvey(Store store, NodeRequestBroker broker, InstantSource clock) {
        this.store = store;
        this.broker = broker;
        this.clock = clock;
    }

    void run() throws InterruptedException {
        View view = store.view();
        Map<Key, Schedule> previous = schedules;
        schedules = new HashMap<>();
        for (Volume volume : view.volumes().all()) {
            if (VolumeLease.isIdle(volume)) {
                cleanUpRestores(volume, view);
            }
            for (VolumeLocation location : volume.getLocationsList()) {
                boolean ready = view.nodes()
                        .get(location.getNodeId())
                        .filter(VolumeNodes::isReady)
                        .isPresent();
                Key key = new Key(
                        volume.getId(),
                        location.getNodeId(),
                        location.getState(),
                        ready,
                        volume.getMove().getId(),
                        volume.getRestored());
                Schedule schedule = previous.getOrDefault(key, new Schedule(Instant.MIN, INTERVAL));
                if (VolumeLease.isIdle(volume) && !clock.instant().isBefore(schedule.next())) {
                    boolean done = tryVisit(volume, location);
                    Duration interval = done ? schedule.interval().multipliedBy(2) : schedule.interval();
                    schedule = new Schedule(
                            clock.instant().plus(schedule.interval()),
                            interval.compareTo(MAX_INTERVAL) < 0 ? interval : MAX_INTERVAL);
                }
                schedules.put(key, schedule);
            }
        }
    }

    private void cleanUpRestores(Volume volume, View view) throws InterruptedException {
        for (String nodeId : volume.getBackup().getRestoreNodeIdsList()) {
            Optional<Node> node = view.nodes().get(nodeId);
            if (node.isPresent() && !VolumeNodes.isReady(node.get())) {
                continue;
            }
            try {
                if (node.isPresent() && query(node.get(), volume, false).getExists()) {
                    new VolumeNodes(broker, () -> {}).cleanUpRestore(node.get(), Names.of(volume));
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

    /** @return false if the visit is to be repeated soon */
    private boolean tryVisit(Volume volume, VolumeLocation location) throws InterruptedException {
        try {
            View view = store.view();
            Optional<Node> node = view.nodes().get(location.getNodeId());
            if (VolumeCleanup.leftovers(volume, view).contains(location)) {
                try (VolumeLease lease = VolumeLease.acquire(store, volume.getId(), "cleanup")) {
                    new VolumeCleanup(store, new VolumeNodes(broker, lease::keepAlive), lease)
                            .run(List.of(volume.getId()));
                }
            } else if (node.isEmpty()) {
                followRejoinedHost(volume, location, view);
                return false;
            } else if (VolumeNodes.isReady(node.get())) {
                new OutdatedCopies(store, new VolumeNodes(broker, () -> {})).mark(volume.getId(), node.get());
                VolumeData data = query(node.get(), volume, true);

                change(
                        volume,
                        location,
                        stored -> staysRecorded(location, data)
                                ? VolumeLocations.with(
                                        stored,
                                        location.toBuilder()
                                                .setHostname(node.get()
                                                        .getDescription()
                                                        .getHostname())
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
        Optional<Node> node = view.nodes()
                .named(location.getHostname())
                .filter(VolumeNodes::isReady)
                .filter(found -> VolumeLocations.find(volume, found.getId()).isEmpty());
        if (node.isPresent() && query(node.get(), volume, false).getHasContent()) {
            change(
                    volume,
                    location,
                    stored -> VolumeLocations.find(stored, node.get().getId()).isPresent()
                            ? stored
                            : VolumeLocations.with(
                                    VolumeLocations.without(stored, location.getNodeId()),
                                    location.toBuilder()
                                            .setNodeId(node.get().getId())
                                            .build()));
        }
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
