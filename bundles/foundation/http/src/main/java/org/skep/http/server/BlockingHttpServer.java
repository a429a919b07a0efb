package org.skep.http.server;

import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.util.Threads;
import org.skep.http.AnswerListener;
import org.skep.http.Caller;
import org.skep.http.Connection;
import org.skep.http.Exchange;
import org.skep.http.HttpHandler;
import org.skep.http.HttpServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An HTTP server with one thread per connection, which suffices because the clients are users and their tools. At the
 * connection limit, the server closes the connection that has been idle the longest.
 */
@Component
public final class BlockingHttpServer implements HttpServer {

    private static final Logger LOG = LoggerFactory.getLogger(BlockingHttpServer.class);
    private static final int MAX_CONNECTIONS = 512;
    private static final Duration HEAD_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);
    private static final long TIMER_KEEP_ALIVE_SECONDS = 60;

    private final int maxConnections;
    private final Duration headTimeout;
    private final PathRouter router = new PathRouter();
    private final List<AnswerListener> responseListeners = new CopyOnWriteArrayList<>();
    private final ScheduledThreadPoolExecutor timer = timer();
    private final Set<ConnectionHandler> openConnections = new HashSet<>();
    private boolean rejectionLogged;
    private boolean closed;

    @Activate
    public BlockingHttpServer() {
        this(MAX_CONNECTIONS, HEAD_TIMEOUT);
    }

    BlockingHttpServer(int maxConnections, Duration headTimeout) {
        this.maxConnections = maxConnections;
        this.headTimeout = headTimeout;
    }

    private static ScheduledThreadPoolExecutor timer() {
        ScheduledThreadPoolExecutor timer = Threads.scheduler("http timeouts");
        timer.setKeepAliveTime(TIMER_KEEP_ALIVE_SECONDS, TimeUnit.SECONDS);
        timer.allowCoreThreadTimeOut(true);
        return timer;
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bindHandler(HttpHandler handler, Map<String, Object> properties) {
        if (properties.get(HttpHandler.PATH) instanceof String path && path.startsWith("/")) {
            router.add(handler, path);
        } else {
            LOG.error("Ignoring HTTP handler {}: its property {} is not a path", handler, HttpHandler.PATH);
        }
    }

    void unbindHandler(HttpHandler handler) {
        router.remove(handler);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bindListener(AnswerListener listener) {
        responseListeners.add(listener);
    }

    void unbindListener(AnswerListener listener) {
        responseListeners.remove(listener);
    }

    @Override
    public void serve(Connection connection, Caller caller) {
        serve(new ConnectionHandler(connection, caller, router, this::notifyListeners, timer, headTimeout));
    }

    @Override
    public void serve(Connection connection, Caller caller, HttpHandler handler) {
        serve(new ConnectionHandler(
                connection, caller, handler, (exchange, status, elapsed) -> {}, timer, headTimeout));
    }

    private void serve(ConnectionHandler connectionHandler) {
        if (!admit(connectionHandler)) {
            reject(connectionHandler);
            return;
        }
        try {
            connectionHandler.run();
        } finally {
            release(connectionHandler);
        }
    }

    private synchronized boolean admit(ConnectionHandler connectionHandler) {
        if (openConnections.size() >= maxConnections) {
            Optional<ConnectionHandler> longestIdle = openConnections.stream()
                    .filter(other -> !other.idleTime().isZero())
                    .max(Comparator.comparing(ConnectionHandler::idleTime));
            longestIdle.ifPresent(ConnectionHandler::close);
            longestIdle.ifPresent(openConnections::remove);
        }
        boolean admitted = !closed && openConnections.size() < maxConnections && openConnections.add(connectionHandler);
        if (!admitted && !rejectionLogged) {
            LOG.warn("Rejecting HTTP connections: all {} are busy", maxConnections);
        }
        rejectionLogged = !admitted;
        return admitted;
    }

    private synchronized void release(ConnectionHandler connectionHandler) {
        openConnections.remove(connectionHandler);
        notifyAll();
    }

    private static void reject(ConnectionHandler connectionHandler) {
        try {
            connectionHandler.reject(503, "there are too many connections: try again later");
        } catch (IOException e) {
            LOG.debug("Cannot send the error response to a rejected connection", e);
        } finally {
            connectionHandler.close();
        }
    }

    private void notifyListeners(Exchange exchange, int status, Duration elapsed) {
        for (AnswerListener listener : responseListeners) {
            try {
                listener.answered(exchange, status, elapsed);
            } catch (RuntimeException | LinkageError e) {
                LOG.error("{} failed", listener, e);
            }
        }
    }

    @Deactivate
    void close() throws InterruptedException {
        long deadline = System.nanoTime() + STOP_TIMEOUT.toNanos();
        synchronized (this) {
            closed = true;
            openConnections.forEach(ConnectionHandler::stop);
            for (long remaining = STOP_TIMEOUT.toMillis(); !openConnections.isEmpty() && remaining > 0; ) {
                wait(remaining);
                remaining = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
            }
        }
        timer.shutdownNow();
    }
}
