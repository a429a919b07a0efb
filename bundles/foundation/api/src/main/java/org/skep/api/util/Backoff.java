package org.skep.api.util;

import java.time.Duration;

/** Delays between attempts, which double up to a limit. */
public record Backoff(Duration first, Duration limit) {

    /** Returns the delay that follows the given delay. */
    public Duration next(Duration previous) {
        Duration doubled = previous.multipliedBy(2);
        return doubled.compareTo(limit) < 0 ? doubled : limit;
    }

    /** Returns the delay after a number of earlier delays. */
    public Duration after(int earlierDelays) {
        Duration delay = first;
        for (int i = 0; i < earlierDelays && delay.compareTo(limit) < 0; i++) {
            delay = next(delay);
        }
        return delay;
    }
}
