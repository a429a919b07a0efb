package org.skep.alerts.text;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.regex.Pattern;
import org.skep.api.alert.Condition;

/** Formats and parses the values that users see. */
public final class Texts {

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
}
