package org.skep.ingress.proxy;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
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

    private static final int MAX_PROBES = 20;

    private final LongSupplier nanoTime;
    private OptionalLong start = OptionalLong.empty();
    private boolean over;

    StartupWait(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /**
     * Probes some tasks, and returns whether the wait has ended. The wait does not begin again.
     *
     * @param lacksDriver whether tasks are missing from the pools, because the overlay driver has not started
     */
    boolean isOver(Haproxy haproxy, Collection<Set<Server>> pools, boolean lacksDriver) throws IOException {
        over = over || haproxy.isRunning() || !lacksDriver && networkWorks(pools) || hasTimedOut();
        return over;
    }

    private static boolean networkWorks(Collection<Set<Server>> pools) throws IOException {
        List<Server> sample = pools.stream()
                .flatMap(Set::stream)
                .filter(server -> !server.source().isEmpty())
                .limit(MAX_PROBES)
                .toList();
        return sample.isEmpty() || !TcpTargetProbe.probe(sample.stream()).containsAll(sample);
    }

    private boolean hasTimedOut() {
        if (start.isEmpty()) {
            start = OptionalLong.of(nanoTime.getAsLong());
            LOG.info(
                    "Waiting up to {} s for a connection to a routed task before starting HAProxy",
                    TIMEOUT.toSeconds());
        }
        return nanoTime.getAsLong() - start.getAsLong() >= TIMEOUT.toNanos();
    }
}
