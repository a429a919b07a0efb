package org.skep.overview.snapshot;

import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The state of an object, as the dashboard and {@code overview} show that state.
 *
 * @param details the reasons or the progress, the most important first
 * @param remedy what the operator can do; empty if no action is required
 */
record Status(Kind kind, String label, List<String> details, String remedy) {

    /** The most severe kind is first. An object with a bad status is a problem. */
    enum Kind {
        BAD,
        MOVING,
        GOOD,
        IDLE
    }

    Status(Kind kind, String label) {
        this(kind, label, List.of(), "");
    }

    Map<String, Object> toJson() {
        return Map.of("kind", lowerCase(kind), "label", label, "details", details, "remedy", remedy);
    }

    static String lowerCase(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    static String capitalized(Enum<?> value) {
        return value.name().charAt(0) + lowerCase(value).substring(1);
    }
}
