package org.skep.api.text;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.skep.api.SkepException;

/** Parses and formats durations in the flags, settings and tables of plug-ins. */
public final class Durations {

    private static final Pattern PART = Pattern.compile("(\\d+\\.?\\d*|\\.\\d+)(ns|us|µs|μs|ms|s|m|h|d)");
    private static final Pattern DURATION = Pattern.compile("\\+?(0|(?:" + PART.pattern() + ")+)");
    private static final Map<String, ChronoUnit> UNITS = Map.of(
            "ns", ChronoUnit.NANOS,
            "us", ChronoUnit.MICROS,
            "µs", ChronoUnit.MICROS,
            "μs", ChronoUnit.MICROS,
            "ms", ChronoUnit.MILLIS,
            "s", ChronoUnit.SECONDS,
            "m", ChronoUnit.MINUTES,
            "h", ChronoUnit.HOURS,
            "d", ChronoUnit.DAYS);
    private static final int MAX_LENGTH = 64;
    private static final BigDecimal MAX_SECONDS = BigDecimal.TEN.pow(11);

    private Durations() {}

    /** @param argument the name of the flag or setting, for the error message */
    public static Duration parse(String argument, String text) {
        return tryParse(text).orElseThrow(() -> {
            String shown = text.substring(0, Math.min(text.length(), 50)).replaceAll("\\p{C}", " ");
            return SkepException.user(
                    "INVALID_ARGUMENT",
                    "invalid " + argument + ": '" + shown + "' is not a duration",
                    "use a value such as 30s, 1h30m or 2d");
        });
    }

    /** Accepts Go's syntax, and the unit {@code d}. Returns empty for other text and for a negative duration. */
    public static Optional<Duration> tryParse(String text) {
        if (text.length() > MAX_LENGTH || !DURATION.matcher(text).matches()) {
            return Optional.empty();
        }
        BigDecimal seconds = PART.matcher(text)
                .results()
                .map(part -> new BigDecimal(part.group(1))
                        .multiply(BigDecimal.valueOf(
                                UNITS.get(part.group(2)).getDuration().toNanos(), 9)))
                .reduce(BigDecimal.ZERO, BigDecimal::add);
        return Optional.of(seconds)
                .filter(total -> total.compareTo(MAX_SECONDS) <= 0)
                .map(total -> Duration.ofSeconds(
                        total.longValue(),
                        total.remainder(BigDecimal.ONE).movePointRight(9).longValue()));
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
