package org.skep.rules.volume;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The backoff of scheduled backups, for a volume and for the swarm. */
public final class BackupRetries {
    private static final List<Duration> DELAYS =
            Stream.of(1, 4, 16, 64, 256).map(Duration::ofMinutes).toList();

    private BackupRetries() {}

    /**
     * Returns the time of the next attempt; empty if the backup waits for its next due time.
     *
     * @param failedAttempts at least 1
     */
    public static Optional<Instant> next(int failedAttempts, Instant now, Instant nextDue) {
        return DELAYS.stream()
                .skip(failedAttempts - 1L)
                .findFirst()
                .map(now::plus)
                .filter(nextDue::isAfter);
    }
}
