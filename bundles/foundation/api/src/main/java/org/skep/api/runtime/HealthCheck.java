package org.skep.api.runtime;

import java.time.Duration;
import java.util.List;

/**
 * The health check of a task. A zero duration or retry count means the runtime's default.
 *
 * @param test {@code NONE}, {@code CMD arg...} or {@code CMD-SHELL command}; empty to use the image's check
 */
public record HealthCheck(
        List<String> test,
        Duration interval,
        Duration timeout,
        int retries,
        Duration startPeriod,
        Duration startInterval) {
    public HealthCheck {
        test = List.copyOf(test);
    }
}
