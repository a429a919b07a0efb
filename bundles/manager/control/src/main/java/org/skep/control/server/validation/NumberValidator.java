package org.skep.control.server.validation;

import com.google.protobuf.Duration;
import java.math.BigDecimal;
import org.skep.api.SkepException;

/** Validates numbers and durations from protobuf messages. */
final class NumberValidator {

    private NumberValidator() {}

    static void checkNotNegative(String code, String field, Duration duration) {
        if (toNanosSaturated(duration) < 0) {
            throw SkepException.user(
                    code, field + " " + formatSeconds(duration) + " must not be negative", "0 or more");
        }
    }

    /** Checks a number that is unsigned on the wire. Java reads values of 2^63 or more as negative. */
    static void checkCount(String code, String field, long count) {
        if (count < 0) {
            throw SkepException.user(code, field + " " + count + " must not be negative", "0 or more");
        }
    }

    private static String formatSeconds(Duration duration) {
        return BigDecimal.valueOf(duration.getSeconds())
                        .add(BigDecimal.valueOf(duration.getNanos(), 9))
                        .stripTrailingZeros()
                        .toPlainString()
                + "s";
    }

    /** Converts to nanoseconds. A huge duration saturates instead of overflowing. */
    static long toNanosSaturated(Duration duration) {
        return java.time.Duration.ofSeconds(duration.getSeconds()).compareTo(java.time.Duration.ofDays(36500)) > 0
                ? Long.MAX_VALUE
                : java.time.Duration.ofSeconds(Math.max(duration.getSeconds(), -1_000_000_000L), duration.getNanos())
                        .toNanos();
    }
}
