package org.skep.dispatcher.registry;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.skep.dispatcher.session.SessionPeer;

/** Limits how often a node may register or update its description, because each registration writes to the store. */
final class RegistrationLimiter {

    private static final Duration MIN_INTERVAL = Duration.ofSeconds(8);
    private static final int MAX_BURST = 3;

    /**
     * A Skep daemon may update its description every second within a session, as standalone containers start and stop.
     */
    private static final Duration MIN_UPDATE_INTERVAL = Duration.ofMillis(900);

    /**
     * The burst limit is higher for a Skep daemon, which updates its description on every change and reconnects
     * immediately after a failure.
     */
    private static final int MAX_SKEP_BURST = 20;

    private final Map<String, Registrations> byNode = new HashMap<>();

    /**
     * @param burst the number of consecutive registrations that each followed the previous registration within the
     *     minimum interval
     */
    private record Registrations(Instant last, int burst) {}

    /**
     * @param inSession whether the node only updates its description
     * @return whether the node may register now; if so, the registration is counted
     */
    boolean tryAcquire(String nodeId, SessionPeer peer, boolean inSession, Instant now) {
        Registrations previous = byNode.get(nodeId);
        Duration interval = inSession && peer.sendsFastHeartbeats() ? MIN_UPDATE_INTERVAL : MIN_INTERVAL;
        boolean withinInterval =
                previous != null && previous.last().plus(interval).isAfter(now);
        if (withinInterval && previous.burst() >= (peer.sendsFastHeartbeats() ? MAX_SKEP_BURST : MAX_BURST)) {
            return false;
        }
        byNode.put(nodeId, new Registrations(now, withinInterval ? previous.burst() + 1 : 0));
        return true;
    }

    void reset(String nodeId) {
        byNode.remove(nodeId);
    }
}
