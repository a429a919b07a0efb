package org.skep.ingress.traffic;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.file.IoReasons;
import org.skep.api.node.Departure;
import org.skep.api.node.NodeConfig;
import org.skep.api.util.Threads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes the requests of this node's proxy to the counters and the access log. Thread-safe. */
@Component(
        service = {NodeTraffic.class, Departure.class},
        immediate = true)
public final class NodeTraffic implements Departure {

    private static final Logger LOG = LoggerFactory.getLogger(NodeTraffic.class);
    private static final long FLUSH_MILLIS = 500;

    private final TrafficCounters counters = new TrafficCounters(() -> System.nanoTime() / 1_000_000);
    private final AccessLog log;
    private final ScheduledExecutorService writer = Threads.scheduler("skep-access-log");
    private Optional<LogReceiver> receiver = Optional.empty();
    private boolean trimming;
    private final OpenRequestTracker openRequests = new OpenRequestTracker();

    @Activate
    public NodeTraffic(@Reference NodeConfig config) {
        this(config.stateDir());
    }

    public NodeTraffic(Path stateDir) {
        log = new AccessLog(stateDir.resolve("access-log"), InstantSource.system());
    }

    /** Applies the age limit while there are no requests. */
    @Activate
    void start() {
        if (log.exists()) {
            startTrimming();
        }
    }

    private synchronized void startTrimming() {
        if (!trimming) {
            trimming = true;
            writer.scheduleWithFixedDelay(log::flush, 1, 60, TimeUnit.MINUTES);
        }
    }

    @Deactivate
    public synchronized void close() {
        stopListening();
        writer.shutdownNow();
        log.flush();
    }

    /** Starts to receive the proxy's log, unless that has happened. Returns why the log cannot be received. */
    public synchronized Optional<String> listen(InetSocketAddress address, String token) {
        if (writer.isShutdown()
                || receiver.filter(current -> current.matches(address, token)).isPresent()) {
            return Optional.empty();
        }
        stopListening();
        startTrimming();
        try {
            receiver = Optional.of(new LogReceiver(address, token, this::add));
            receiver.get().start();
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of("cannot count requests: cannot listen on " + address.getHostString() + ":"
                    + address.getPort() + "/udp: " + IoReasons.of(e));
        }
    }

    public synchronized void stopListening() {
        try {
            if (receiver.isPresent()) {
                receiver.get().close();
            }
        } catch (IOException e) {
            LOG.warn("Cannot close the port of the proxy's log: {}", IoReasons.of(e));
        }
        receiver = Optional.empty();
    }

    private void add(String line) {
        Request.observe(line, System.currentTimeMillis()).ifPresent(observed -> {
            counters.add(observed);
            openRequests.requestEnded(observed.request().task(), observed.result());
            if (observed.logged() && log.append(observed.request())) {
                writer.schedule(log::flush, FLUSH_MILLIS, TimeUnit.MILLISECONDS);
            }
        });
    }

    /** Counts requests that have no log line, because the task closed the connection without a response. */
    public void addUnanswered(String route, String task, long requests) {
        Request request = new Request(
                System.currentTimeMillis(),
                Request.NONE,
                Request.NONE,
                Request.NONE,
                Request.NONE,
                502,
                0,
                route,
                task,
                "");
        for (long i = 0; i < requests; i++) {
            counters.add(new Request.Observed(
                    request, 0, /* connectionError= */ true, /* logged= */ false, RequestResult.ERROR));
        }
    }

    public OpenRequestTracker openRequests() {
        return openRequests;
    }

    @Override
    public void depart() {
        try {
            stopListening();
            log.delete();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete the access log", e);
        }
    }

    TrafficCounters counters() {
        return counters;
    }

    AccessLog log() {
        return log;
    }

    /** Returns how many requests were neither counted nor logged; empty if this node runs no proxy. */
    synchronized OptionalLong uncounted() throws IOException {
        return receiver.isPresent() ? OptionalLong.of(receiver.get().dropped()) : OptionalLong.empty();
    }
}
