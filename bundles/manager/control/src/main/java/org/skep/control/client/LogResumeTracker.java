package org.skep.control.client;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.skep.control.Logs;
import org.skep.protocol.LogMessage;
import org.skep.protocol.Times;

/**
 * Tracks the position of a log reader, so that it can resume on a new leader. Detects the lines that the new leader sends
 * again. Not thread-safe.
 */
final class LogResumeTracker {

    /**
     * How far before the interruption a resumed stream starts. Lines from slow nodes may still have been in transit
     * when lines from fast nodes arrived.
     */
    private static final Duration OVERLAP = Duration.ofSeconds(10);

    /**
     * The last line received from a task.
     *
     * @param time the line's timestamp, by the clock of the task's node
     * @param lines the number of received lines with this timestamp
     * @param arrived the arrival time, by the local monotonic clock
     */
    private record LastLine(Instant time, int lines, Duration arrived) {}

    private final Logs.Query query;
    private final Supplier<Duration> clock;
    private final Map<String, LastLine> lastLines = new HashMap<>();
    /** A copy of {@link #lastLines} from the start of the current attempt. */
    private Map<String, LastLine> lastLinesAtResume = Map.of();

    /** Counts, by task ID, the lines sent again in the current attempt that have the timestamp of the last line. */
    private final Map<String, LastLine> resentLines = new HashMap<>();

    private Duration latestArrival = Duration.ZERO;

    LogResumeTracker(Logs.Query query) {
        this(query, () -> Duration.ofNanos(System.nanoTime()));
    }

    LogResumeTracker(Logs.Query query, Supplier<Duration> clock) {
        this.query = query;
        this.clock = clock;
    }

    /** Starts an attempt to read the logs, and returns a query that covers all lines that may be missing. */
    Logs.Query next() {
        if (lastLines.isEmpty()) {
            return query;
        }
        lastLinesAtResume = Map.copyOf(lastLines);
        resentLines.clear();
        if (!query.follow()) {
            // Some nodes may have sent nothing yet, so the original query still applies.
            return query;
        }
        Instant since = lastLines.values().stream()
                .map(this::estimateStreamEnd)
                .min(Comparator.naturalOrder())
                .orElseThrow()
                .minus(OVERLAP);
        Instant from = since.isAfter(query.since()) ? since : query.since();
        // Follow the logs without a tail limit. Leave out the archive, which has lines that the tail limit excluded.
        return new Logs.Query(true, -1, from, query.until(), query.grep());
    }

    /**
     * Estimates when the stream stopped, by the clock of the task's node. That clock may differ widely from the clocks
     * of other nodes.
     */
    private Instant estimateStreamEnd(LastLine last) {
        return last.time().plus(latestArrival.minus(last.arrived()));
    }

    /** Records a line. Returns false if the line was received before. */
    boolean add(LogMessage line) {
        String task = line.getContext().getTaskId();
        Instant time = Times.instant(line.getTimestamp());
        if (isDuplicate(task, time)) {
            return false;
        }
        latestArrival = clock.get();
        lastLines.merge(task, new LastLine(time, 1, latestArrival), LogResumeTracker::next);
        return true;
    }

    /** Returns the new last line. Increments the line count if the timestamp is unchanged. */
    private static LastLine next(LastLine last, LastLine line) {
        return line.time().equals(last.time()) ? new LastLine(last.time(), last.lines() + 1, line.arrived()) : line;
    }

    /** The lines of a task arrive in order, so all lines before the last received line are duplicates. */
    private boolean isDuplicate(String task, Instant time) {
        LastLine last = lastLinesAtResume.get(task);
        if (last == null || time.isAfter(last.time())) {
            return false;
        }
        if (time.isBefore(last.time())) {
            return true;
        }
        return resentLines
                        .merge(task, new LastLine(time, 1, latestArrival), LogResumeTracker::next)
                        .lines()
                <= last.lines();
    }
}
