package org.skep.agent.volume;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Iterator;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Keeps the disk usage of a directory until an entry of the directory changes, because starting {@code du} for each of
 * hundreds of volumes is most of the work of an idle node. Thread-safe.
 */
public final class DiskUsageCache {

    /** A file system can allocate or compress blocks this long after a write. */
    private static final Duration ALLOCATION_DELAY = Duration.ofMinutes(1);

    /** Limits the effect of a clock that was set back, and the time for which a removed volume has an entry. */
    private static final Duration MAX_AGE = Duration.ofHours(6);

    private final Source source;
    private final InstantSource clock;
    private final Map<Path, Measurement> measurements = new ConcurrentHashMap<>();

    private record Measurement(Instant time, long bytes) {}

    public interface Source {
        OptionalLong measure(Path directory) throws InterruptedException;
    }

    public DiskUsageCache(Source source, InstantSource clock) {
        this.source = source;
        this.clock = clock;
    }

    /** Returns the bytes, or nothing if the directory cannot be measured. */
    public OptionalLong get(Path directory) throws InterruptedException {
        Instant now = clock.instant();
        Measurement last = measurements.get(directory);
        if (last != null
                && isValid(last, now)
                && isUnchanged(directory, last.time().minus(ALLOCATION_DELAY))) {
            return OptionalLong.of(last.bytes());
        }
        measurements.values().removeIf(measurement -> !isValid(measurement, now));
        OptionalLong usage = source.measure(directory);
        usage.ifPresent(bytes -> measurements.put(directory, new Measurement(now, bytes)));
        return usage;
    }

    private static boolean isValid(Measurement measurement, Instant now) {
        return !now.isBefore(measurement.time())
                && now.isBefore(measurement.time().plus(MAX_AGE));
    }

    /** Reads the time of the last status change, which, unlike the modification time, no program can set. */
    private static boolean isUnchanged(Path directory, Instant since) throws InterruptedException {
        try (Stream<Path> tree = Files.walk(directory)) {
            for (Iterator<Path> entries = tree.iterator(); entries.hasNext(); ) {
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
                FileTime changed =
                        (FileTime) Files.getAttribute(entries.next(), "unix:ctime", LinkOption.NOFOLLOW_LINKS);
                if (!changed.toInstant().isBefore(since)) {
                    return false;
                }
            }
            return true;
        } catch (IOException | UncheckedIOException _) {
            return false;
        }
    }
}
