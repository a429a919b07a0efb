package org.skep.api.monitor;

import java.util.Locale;

/** The unit of a series. */
public enum Unit {
    COUNT,
    PER_SECOND,
    PERCENT,
    BYTES,
    SECONDS;

    /** Formats a value for a table. A missing value, which is NaN, becomes a hyphen. */
    public String format(double value) {
        if (Double.isNaN(value)) {
            return "-";
        }
        return switch (this) {
            case COUNT -> round(value);
            case PER_SECOND -> round(value) + "/s";
            case PERCENT -> round(value) + "%";
            case BYTES -> value < 1 << 30 ? round(value / (1 << 20)) + "MiB" : round(value / (1 << 30)) + "GiB";
            case SECONDS -> value < 1 ? round(value * 1000) + "ms" : round(value) + "s";
        };
    }

    private static String round(double value) {
        int decimals = value == 0 || Math.abs(value) >= 10 ? 0 : Math.abs(value) >= 0.1 ? 1 : 2;
        return String.format(Locale.ROOT, "%." + decimals + "f", value);
    }
}
