package org.skep.alerts.text;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.api.SkepException;
import org.skep.api.alert.Condition;

/** Formats and parses the values that users see. */
public final class Texts {

    private static final Pattern DURATION =
            Pattern.compile("(?:(\\d{1,6})d)?(?:(\\d{1,6})h)?(?:(\\d{1,6})m)?(?:(\\d{1,6})s)?");

    /** Control characters, line separators, and invisible characters such as those that change the text direction. */
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}]+");

    private static final String ELLIPSIS = "...";

    private Texts() {}

    /** Returns the text as one printable line of at most {@code maxLength} characters. */
    public static String line(String text, int maxLength) {
        String line = UNPRINTABLE.matcher(text).replaceAll(" ").strip();
        if (line.length() <= maxLength) {
            return line;
        }
        int end = maxLength - ELLIPSIS.length();
        return line.substring(0, Character.isHighSurrogate(line.charAt(end - 1)) ? end - 1 : end) + ELLIPSIS;
    }

    public static String time(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    public static String severity(Condition condition) {
        return condition.severity().name().toLowerCase(Locale.ROOT);
    }

    /** @param argument the name of the flag or setting, for the error message */
    public static Duration duration(String argument, String text) {
        Matcher matcher = DURATION.matcher(text);
        if (text.isEmpty() || !matcher.matches()) {
            throw SkepException.user(
                    "INVALID_ARGUMENT",
                    "invalid " + argument + ": '" + line(text, 50) + "' is not a duration",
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
}
