package org.skep.jobs;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import org.skep.api.swarm.RunInfo;

/** Formats values for tables and messages. */
final class JobText {

    private static final int MAX_VALUE_LENGTH = 100;

    private JobText() {}

    /** Formats a time in UTC, such as {@code 2030-01-01T03:00:00Z}. */
    static String time(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    /** Formats a duration in whole seconds, such as {@code 1h30m}. A negative duration counts as zero. */
    static String duration(Duration duration) {
        Duration seconds = Duration.ofSeconds(Math.max(0, duration.toSeconds()));
        return seconds.toString().substring("PT".length()).toLowerCase(Locale.ROOT);
    }

    static String state(RunInfo.State state) {
        return switch (state) {
            case RUNNING -> "Running";
            case SUCCEEDED -> "Succeeded";
            case FAILED -> "Failed";
            case STOPPED -> "Stopped";
        };
    }

    /** Describes a run's state, such as {@code run 3 failed: timed out after 1h}. */
    static String result(RunInfo run) {
        String state = switch (run.state()) {
            case RUNNING -> "is running";
            case SUCCEEDED -> "succeeded";
            case FAILED -> "failed";
            case STOPPED -> "was stopped";
        };
        return "run " + run.number() + " " + state + (run.reason().isEmpty() ? "" : ": " + run.reason());
    }

    /** Shortens a user's text to one line. */
    static String printable(String text) {
        return text.substring(0, Math.min(text.length(), MAX_VALUE_LENGTH)).replaceAll("\\p{Cntrl}", "?");
    }
}
