package org.skep.docker.api.http;

import java.io.IOException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.skep.api.util.Threads;
import org.skep.http.Exchange;

/** Ends streaming responses when the client disconnects, even if the stream is idle. */
public final class DisconnectWatcher implements AutoCloseable {

    private static final long POLL_INTERVAL_MILLIS = 500;

    private final ScheduledExecutorService timer = Threads.scheduler("skep-docker-api");
    private final ExecutorService workers = Threads.unboundedPool("skep-docker-api");
    private final Set<WatchedStream> activeStreams = ConcurrentHashMap.newKeySet();

    /** Blocking code that writes a streaming response. */
    @FunctionalInterface
    public interface StreamTask {
        void run() throws IOException, InterruptedException;
    }

    /** Runs a stream in the current thread. Returns when the stream ends, or soon after the client disconnects. */
    public void runUntilDisconnect(Exchange exchange, StreamTask stream) throws IOException, InterruptedException {
        WatchedStream watched = new WatchedStream(exchange, Thread.currentThread());
        activeStreams.add(watched);
        ScheduledFuture<?> polling = timer.scheduleWithFixedDelay(
                watched::poll, POLL_INTERVAL_MILLIS, POLL_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        try {
            stream.run();
        } catch (IOException | InterruptedException | RuntimeException e) {
            if (!watched.end()) {
                throw e;
            }
        } finally {
            polling.cancel(false);
            watched.end();
            activeStreams.remove(watched);
        }
    }

    /** Runs a task concurrently with the request thread. */
    public CompletableFuture<Void> runAsync(Runnable work) {
        return CompletableFuture.runAsync(work, workers);
    }

    @Override
    public void close() {
        timer.shutdownNow();
        workers.shutdownNow();
        activeStreams.forEach(WatchedStream::stop);
    }

    private static final class WatchedStream {

        private final Exchange exchange;
        private final Thread handlerThread;
        private boolean ended;
        private boolean disconnected;

        WatchedStream(Exchange exchange, Thread handlerThread) {
            this.exchange = exchange;
            this.handlerThread = handlerThread;
        }

        synchronized void stop() {
            if (!ended) {
                handlerThread.interrupt();
            }
        }

        synchronized void poll() {
            if (!ended && !disconnected && exchange.abandoned()) {
                disconnected = true;
                handlerThread.interrupt();
            }
        }

        /** Stops watching, and returns whether the client disconnected. */
        synchronized boolean end() {
            if (!ended && disconnected) {
                // Clear the interrupt flag that poll set.
                Thread.interrupted();
            }
            ended = true;
            return disconnected;
        }
    }
}
