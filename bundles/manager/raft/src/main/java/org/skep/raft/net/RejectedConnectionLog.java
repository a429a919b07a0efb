package org.skep.raft.net;

import java.net.SocketAddress;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs rejected Raft connections: the first immediately, later ones as a periodic summary. */
final class RejectedConnectionLog {

    private static final Logger LOG = LoggerFactory.getLogger(RejectedConnectionLog.class);
    private static final long LOG_INTERVAL_NANOS = Duration.ofMinutes(10).toNanos();

    private long lastLoggedAt;
    private long unloggedCount;
    private boolean hasLogged;

    synchronized void logRejected(SocketAddress from, Exception cause) {
        unloggedCount++;
        long now = System.nanoTime();
        if (hasLogged && now - lastLoggedAt < LOG_INTERVAL_NANOS) {
            LOG.debug("Refused a connection from {}: {}", from, cause.toString());
            return;
        }
        if (unloggedCount == 1) {
            LOG.warn("Refused a Raft connection from {}: {}", from, cause.getMessage());
        } else {
            LOG.warn("Refused {} Raft connections, the last from {}: {}", unloggedCount, from, cause.getMessage());
        }
        hasLogged = true;
        lastLoggedAt = now;
        unloggedCount = 0;
    }

    void logAcceptFailure(Throwable cause) {
        LOG.warn("Cannot accept Raft connections", cause);
    }

    void logCloseFailure(String closeReason, Exception cause) {
        LOG.debug("A Raft connection did not close cleanly ({})", closeReason, cause);
    }
}
