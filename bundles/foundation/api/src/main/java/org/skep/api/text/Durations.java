package org.skep.api.text;

import java.time.Duration;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.api.SkepException;

/** Parses and formats durations in the flags, settings and tables of plug-ins. */
public final class Durations {

    private static final Pattern DURATION =
            Pattern.compile("(?:(\\d{1,6})d)?(?:(\\d{1,6})h)?(?:(\\d{1,6})m)?(?:(\\d{1,6})s)?");

    private Durations() {}

    /** @param argument the name of the flag or setting, for the error message */
    public static Duration parse(String argument, String text) {
        Matcher matcher = DURATION.matcher(text);
        if (text.isEmpty() || !matcher.matches()) {
            String shown = text.substring(0, Math.min(text.length(), 50)).replaceAll("\\p{C}", " ");
            throw SkepException.user(
                    "INVALID_ARGUMENT",
                    "invalid " + argument + ": '" + shown + "' is not a duration",
                    "use a value such as 30s, 1h30m or 2d");
        }
        return Duration.ofDays(number(matcher.group(1)))
                .plusHours(number(matcher.group(2)))
                .plusMinutes(number(matcher.group(3)))
                .plusSeconds(number(matcher.group(4)));
    }

    private static long number(String digits) {
        return digits == null ? 0 : Long.parseLong(digits);
    }

    /** Returns a text such as {@code 5m ago}. */
    public static String ago(Instant time, Instant now) {
        Duration age = Duration.between(time, now);
        if (age.toMinutes() < 2) {
            return Math.max(0, age.toSeconds()) + "s ago";
        }
        return (age.toHours() < 2 ? age.toMinutes() + "m" : age.toDays() < 2 ? age.toHours() + "h" : age.toDays() + "d")
                + " ago";
    }
}
