package org.skep.images.internal;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Limits the chunks that a manager has read from disk but not yet sent. Further requests wait in a queue and not on a
 * thread, because the threads that serve requests also report that a chunk was sent. Thread-safe.
 */
final class ChunkLimiter {

    private final int limit;
    private final Set<Runnable> running = new HashSet<>();
    private final Set<Runnable> waiting = new LinkedHashSet<>();

    ChunkLimiter(int limit) {
        this.limit = limit;
    }

    /** Runs a request now, or when an earlier request has finished. The caller must later call {@link #finish}. */
    void submit(Runnable request) {
        synchronized (this) {
            waiting.add(request);
        }
        admitNext().ifPresent(Runnable::run);
    }

    /** Reports that a request's response was sent, or that the request was cancelled. */
    void finish(Runnable request) {
        synchronized (this) {
            running.remove(request);
            waiting.remove(request);
        }
        admitNext().ifPresent(Runnable::run);
    }

    private synchronized Optional<Runnable> admitNext() {
        if (running.size() >= limit || waiting.isEmpty()) {
            return Optional.empty();
        }
        Runnable next = waiting.iterator().next();
        waiting.remove(next);
        running.add(next);
        return Optional.of(next);
    }
}
