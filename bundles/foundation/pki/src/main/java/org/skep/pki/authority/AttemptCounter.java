package org.skep.pki.authority;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/** Counts attempts per key in windows of one minute. Only the most recently used keys are kept. */
final class AttemptCounter {

    private static final Duration WINDOW = Duration.ofMinutes(1);
    private static final int MAX_KEYS = 1024;

    private final Map<String, Window> windows = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Window> eldest) {
            return size() > MAX_KEYS;
        }
    };

    private record Window(Instant since, int count) {}

    synchronized int get(String key, Instant now) {
        Window window = windows.get(key);
        return window == null || !now.isBefore(window.since().plus(WINDOW)) ? 0 : window.count();
    }

    /** @return the new count */
    synchronized int increment(String key, Instant now) {
        int count = get(key, now);
        Window next =
                count == 0 ? new Window(now, 1) : new Window(windows.get(key).since(), count + 1);
        windows.put(key, next);
        return next.count();
    }
}
