package org.skep.protocol.value;

import com.google.protobuf.Timestamp;
import java.time.Duration;
import java.time.Instant;
import org.skep.protocol.Times;

/** Formats durations and ages as Docker does, in rounded units. */
public final class HumanDurations {

    private HumanDurations() {}

    /** Formats the age of a timestamp, such as {@code 3 minutes ago}. */
    public static String ago(Timestamp time, Instant now) {
        return format(Duration.between(Times.instant(time), now)) + " ago";
    }

    /** Formats a duration, such as {@code About an hour}. */
    public static String format(Duration duration) {
        long seconds = duration.toSeconds();
        long hours = (duration.toMinutes() + 30) / 60;
        if (seconds < 1) {
            return "Less than a second";
        } else if (seconds == 1) {
            return "1 second";
        } else if (seconds < 60) {
            return seconds + " seconds";
        } else if (duration.toMinutes() == 1) {
            return "About a minute";
        } else if (duration.toMinutes() < 60) {
            return duration.toMinutes() + " minutes";
        } else if (hours == 1) {
            return "About an hour";
        } else if (hours < 48) {
            return hours + " hours";
        } else if (hours < 24 * 7 * 2) {
            return hours / 24 + " days";
        } else if (hours < 24 * 30 * 2) {
            return hours / 24 / 7 + " weeks";
        } else if (hours < 24 * 365 * 2) {
            return hours / 24 / 30 + " months";
        }
        return hours / 24 / 365 + " years";
    }
}
