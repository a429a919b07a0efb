package org.skep.protocol.session;

import java.time.Duration;

/**
 * Computes the heartbeat interval of Skep nodes. Nodes send heartbeats more often than the manager requires, so that
 * the manager can quickly distinguish a dead host from a slow host.
 */
public final class HeartbeatInterval {

    private static final int BEATS_PER_PERIOD = 5;

    private HeartbeatInterval() {}

    /**
     * Returns the interval at which a node sends heartbeats.
     *
     * @param period the heartbeat period that the manager requires
     */
    public static Duration of(Duration period) {
        return period.dividedBy(BEATS_PER_PERIOD);
    }
}
