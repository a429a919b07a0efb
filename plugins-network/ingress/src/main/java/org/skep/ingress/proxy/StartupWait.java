package org.skep.ingress.proxy;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays the first start of HAProxy until the ingress network works, as after a reboot or a join. An earlier process
 * would pass a load balancer's health check, and then respond with 503: one lost probe marks a new server as down, even
 * if requests have reached the server in the meantime. Not thread-safe.
 */
final class StartupWait {

    private static final Logger LOG = LoggerFactory.getLogger(StartupWait.class);

    /** Redirects, the dashboard and tasks with host ports must also work without the network. */
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private final LongSupplier nanoTime;
    private OptionalLong start = OptionalLong.empty();
    private boolean over;

    StartupWait(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /**
     * Returns whether the wait has ended. Until then, each call probes the tasks.
     *
     * @param complete whether the node has its routes, and the overlay driver if the routes require the driver
     * @param remote the servers on other nodes that are reached through the ingress network
     */
    boolean isOver(Haproxy haproxy, boolean complete, Collection<Server> remote) throws IOException {
        over = over || haproxy.isRunning() || complete && !TcpTargetProbe.allUnreachable(remote) || hasTimedOut();
        return over;
    }

    private boolean hasTimedOut() {
        if (start.isEmpty()) {
            start = OptionalLong.of(nanoTime.getAsLong());
            LOG.info("Waiting for the routes and the ingress network before starting HAProxy");
        }
        boolean timedOut = nanoTime.getAsLong() - start.getAsLong() >= TIMEOUT.toNanos();
        if (timedOut) {
            LOG.warn("No routed task on another node was reachable within {} s; starting HAProxy", TIMEOUT.toSeconds());
        }
        return timedOut;
    }
}
