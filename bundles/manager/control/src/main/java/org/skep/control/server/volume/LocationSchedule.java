package org.skep.control.server.volume;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import org.skep.api.util.Backoff;
import org.skep.protocol.Volume;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.rules.volume.VolumeLease;
import org.skep.store.View;

/** Decides when periodic work visits each location of an idle volume. */
public final class LocationSchedule {

    static final Duration INTERVAL = Duration.ofSeconds(5);

    /** Measuring reads every directory, so the interval for a location doubles up to this limit. */
    private static final Backoff INTERVALS = new Backoff(INTERVAL, Duration.ofMinutes(10));

    /** If any of these values changes, the location's interval starts again. */
    private record Key(
            String volumeId,
            String nodeId,
            VolumeLocation.State state,
            boolean nodeReady,
            String moveId,
            boolean restored) {}

    private record Schedule(Instant next, Duration interval) {}

    public interface Visitor {
        /** @return false if the visit is to be repeated soon */
        boolean visit(Volume volume, VolumeLocation location) throws InterruptedException;
    }

    private final InstantSource clock;
    private Map<Key, Schedule> schedules = new HashMap<>();

    public LocationSchedule(InstantSource clock) {
        this.clock = clock;
    }

    public void visitDue(View view, Visitor visitor) throws InterruptedException {
        Map<Key, Schedule> previous = schedules;
        schedules = new HashMap<>();
        for (Volume volume : VolumePoller.volumesOnNodes(view).stream().toList()) {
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
                    boolean done = visitor.visit(volume, location);

                    schedule = new Schedule(
                            clock.instant().plus(schedule.interval()),
                            done ? INTERVALS.next(schedule.interval()) : schedule.interval());
                }
                schedules.put(key, schedule);
            }
        }
    }
}
