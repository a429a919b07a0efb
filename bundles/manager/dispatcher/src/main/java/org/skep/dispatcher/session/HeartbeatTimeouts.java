package org.skep.dispatcher.session;

import java.time.Duration;
import org.skep.protocol.Times;
import org.skep.protocol.session.HeartbeatInterval;
import org.skep.store.View;

/**
 * The failure detection timeouts, all derived from the heartbeat period.
 *
 * @param heartbeat the cluster's dispatcher heartbeat period
 */
public record HeartbeatTimeouts(Duration heartbeat) {

    private static final Duration DEFAULT_PERIOD = Duration.ofSeconds(5);

    /** With a shorter period, ordinary delays would end sessions. */
    private static final Duration MIN_PERIOD = Duration.ofSeconds(1);

    private static final int GRACE_MULTIPLIER = 3;
    private static final int LONG_GRACE_MULTIPLIER = 6;

    public static HeartbeatTimeouts of(View view) {
        return new HeartbeatTimeouts(view.cluster()
                .map(cluster -> cluster.getSpec().getDispatcher().getHeartbeatPeriod())
                .map(Times::duration)
                .filter(period -> !period.isZero() && !period.isNegative())
                .map(period -> period.compareTo(MIN_PERIOD) < 0 ? MIN_PERIOD : period)
                .orElse(DEFAULT_PERIOD));
    }

    /**
     * The grace period for a node whose host is reachable or not known to be down. The node's daemon may only be
     * restarting.
     */
    public Duration grace() {
        return heartbeat.multipliedBy(GRACE_MULTIPLIER);
    }

    /** The grace period after a leader election or a graceful stop of the daemon. */
    public Duration longGrace() {
        return heartbeat.multipliedBy(LONG_GRACE_MULTIPLIER);
    }

    /**
     * The time without a heartbeat after which the node's host is probed. The threshold is longer for a stock Docker
     * Engine, which sends only one heartbeat per period.
     */
    public Duration probeThreshold(SessionPeer peer) {
        return peer.sendsFastHeartbeats() ? tenthsOfPeriod(6) : tenthsOfPeriod(13);
    }

    /** The time without a heartbeat after which a node is marked down if its host is unreachable. */
    public Duration hostDownTimeout(SessionPeer peer) {
        return peer.sendsFastHeartbeats() ? heartbeat : tenthsOfPeriod(16);
    }

    /**
     * Uses milliseconds because {@link Duration#dividedBy} uses BigDecimal, which is too slow to run for every node on
     * every check.
     */
    private Duration tenthsOfPeriod(int count) {
        return Duration.ofMillis(heartbeat.toMillis() * count / 10);
    }

    /**
     * Returns two heartbeat intervals of a Skep node. A node whose last contact is within this time counts as alive at
     * the moment its connection ended.
     */
    public Duration recentContactWindow() {
        return HeartbeatInterval.of(heartbeat).multipliedBy(2);
    }
}
