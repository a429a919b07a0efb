package org.skep.agent.session;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * Decides whether the runtime can start tasks. Each change of the result is a Raft write and affects the scheduler, so
 * the result ignores short failures, and has no changing details. Not thread-safe.
 */
final class RuntimeHealth {

    /** Shorter than the period of the checks, so that the second failed check in a row counts. */
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(15);

    static final long FULL_BYTES = 64 << 20;

    private final ToLongFunction<Path> freeBytes;
    private Optional<Instant> unavailableSince = Optional.empty();
    private Optional<Path> fullDirectory = Optional.empty();

    RuntimeHealth(ToLongFunction<Path> freeBytes) {
        this.freeBytes = freeBytes;
    }

    /** Includes the blocks that are reserved for root. A directory that this daemon cannot see is never full. */
    static long measureFreeBytes(Path directory) {
        return directory.toFile().getTotalSpace() == 0
                ? Long.MAX_VALUE
                : directory.toFile().getFreeSpace();
    }

    /** Returns why the runtime cannot start tasks, or an empty string. */
    String check(String runtime, boolean responds, List<Path> dataDirectories, Instant now) {
        unavailableSince = responds ? Optional.empty() : unavailableSince.or(() -> Optional.of(now));
        long limit = fullDirectory.isPresent() ? 2 * FULL_BYTES : FULL_BYTES;
        fullDirectory = dataDirectories.stream()
                .filter(directory -> freeBytes.applyAsLong(directory) < limit)
                .findFirst();
        // An engine can fail because of its full disk, so the disk comes first.
        return fullDirectory
                .map(directory -> "the disk of " + directory + " is full")
                .or(() -> unavailableSince
                        .filter(since -> Duration.between(since, now).abs().compareTo(GRACE_PERIOD) >= 0)
                        .map(since -> "the " + runtime + " runtime does not respond"))
                .orElse("");
    }
}
