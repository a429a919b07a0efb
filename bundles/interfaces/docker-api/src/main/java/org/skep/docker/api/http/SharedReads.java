package org.skep.docker.api.http;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Coalesces identical concurrent requests into one read, so that many polling clients do not each build a large list in
 * memory. A request only shares a read that starts after the request arrived, and responses are not cached. A response
 * therefore reflects every write that completed before its request. Thread-safe.
 */
final class SharedReads {

    private final Duration maxDelay;

    /** The latest unfinished read for each request. */
    private final Map<String, Read> latestReads = new HashMap<>();

    private static final class Read {
        final CompletableFuture<byte[]> response = new CompletableFuture<>();
        final CountDownLatch finished = new CountDownLatch(1);
        boolean started;
    }

    /**
     * @param maxDelay how long a read waits for the previous read of the same request, which may hang on an
     *     unresponsive engine or manager
     */
    SharedReads(Duration maxDelay) {
        this.maxDelay = maxDelay;
    }

    /**
     * Returns the response, from a new read or from a shared read that has not started yet.
     *
     * @param requestKey identifies the request; equal keys must have equal responses, whichever user sends the request
     */
    byte[] get(String requestKey, Supplier<byte[]> reader) {
        Read previous;
        Read read;
        synchronized (this) {
            previous = latestReads.get(requestKey);
            read = previous == null || previous.started ? new Read() : previous;
            latestReads.put(requestKey, read);
        }
        // Only the request that created a read runs the read. Requests that share the read wait for its response.
        if (read != previous) {
            if (previous != null) {
                awaitEnd(previous);
            }
            run(requestKey, read, reader);
        }
        try {
            return read.response.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    private void awaitEnd(Read previous) {
        try {
            previous.finished.await(maxDelay.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            // Continue despite the interrupt, because other requests may be waiting for this read.
            Thread.currentThread().interrupt();
        }
    }

    private void run(String requestKey, Read read, Supplier<byte[]> reader) {
        synchronized (this) {
            read.started = true;
        }
        try {
            read.response.complete(reader.get());
        } catch (RuntimeException | Error e) {
            read.response.completeExceptionally(e);
            throw e;
        } finally {
            synchronized (this) {
                latestReads.remove(requestKey, read);
            }
            read.finished.countDown();
        }
    }
}
