package org.skep.protocol.value;

import java.math.BigDecimal;
import java.time.Duration;
import org.skep.api.text.Durations;

/** Durations as Go writes them: {@code 1h30m}, {@code 1.5s}, {@code 250ms}. */
public final class GoDuration {

    private static final Duration MAX = Duration.ofNanos(Long.MAX_VALUE);

    private GoDuration() {}

    /** Parses a duration that is not negative, and that Docker's API can represent. */
    public static Duration parse(String text) {
        Duration duration = Durations.tryParse(text.replaceFirst("^-(?=[\\d.])", ""))
                .orElseThrow(() -> new ValueException(
                        text, "a duration", "use a number with ns, us, ms, s, m, h or d, such as 1m30s"));
        if (text.startsWith("-")) {
            throw new ValueException(text, "a duration", "it must not be negative");
        }
        if (duration.compareTo(MAX) > 0) {
            throw new ValueException(text, "a duration", "the longest is 2562047h");
        }
        return duration;
    }

    /** Formats a duration as Go does. {@link #parse} accepts the result. */
    public static String print(Duration duration) {
        if (duration.isZero()) {
            return "0s";
        }
        long nanos = duration.toNanos();
        if (nanos < 1_000) {
            return nanos + "ns";
        }
        if (nanos < 1_000_000) {
            return decimal(nanos, 3) + "µs";
        }
        if (nanos < 1_000_000_000) {
            return decimal(nanos, 6) + "ms";
        }
        long hours = duration.toHours();
        int minutes = duration.toMinutesPart();
        String seconds = decimal(nanos % 60_000_000_000L, 9) + "s";
        if (hours > 0) {
            return hours + "h" + minutes + "m" + seconds;
        }
        return minutes > 0 ? minutes + "m" + seconds : seconds;
    }

    private static String decimal(long nanos, int scale) {
        BigDecimal value = BigDecimal.valueOf(nanos, scale).stripTrailingZeros();
        return value.scale() < 0 ? value.setScale(0).toPlainString() : value.toPlainString();
    }
}
