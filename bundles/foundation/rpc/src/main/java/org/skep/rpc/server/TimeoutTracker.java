package org.skep.rpc.server;

import io.grpc.netty.shaded.io.netty.util.concurrent.EventExecutorGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Applies the same timeout to many items with a single timer. A timer per item would wake a thread each time it is set
 * or cancelled. Thread-safe.
 */
final class TimeoutTracker<T> {

    private final EventExecutorGroup timers;
    private final long timeoutNanos;
    private final Consumer<T> onTimeout;
    /** Oldest first. */
    private final Map<T, Long> startTimes = new LinkedHashMap<>();

    private boolean checkScheduled;

    /** @param onTimeout called for each item that times out */
    TimeoutTracker(EventExecutorGroup timers, Duration timeout, Consumer<T> onTimeout) {
        this.timers = timers;
        this.timeoutNanos = timeout.toNanos();
        this.onTimeout = onTimeout;
    }

    /** Starts the item's timeout, unless it is already running. */
    synchronized void begin(T item) {
        boolean isNew = startTimes.putIfAbsent(item, System.nanoTime()) == null;
        if (isNew && !checkScheduled) {
            scheduleCheck(timeoutNanos);
        }
    }

    synchronized void end(T item) {
        startTimes.remove(item);
    }

    private void scheduleCheck(long delay) {
        checkScheduled = true;
        timers.schedule(() -> removeExpired().forEach(onTimeout), delay, TimeUnit.NANOSECONDS);
    }

    private synchronized List<T> removeExpired() {
        checkScheduled = false;
        List<T> expired = new ArrayList<>();
        long now = System.nanoTime();
        Iterator<Map.Entry<T, Long>> oldest = startTimes.entrySet().iterator();
        while (oldest.hasNext()) {
            Map.Entry<T, Long> next = oldest.next();
            long remaining = timeoutNanos - (now - next.getValue());
            if (remaining > 0) {
                scheduleCheck(remaining);
                break;
            }
            expired.add(next.getKey());
            oldest.remove();
        }
        return expired;
    }
}
