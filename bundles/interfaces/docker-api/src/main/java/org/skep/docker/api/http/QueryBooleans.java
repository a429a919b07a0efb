package org.skep.docker.api.http;

import java.util.List;
import java.util.Locale;
import org.skep.api.SkepException;

/** Parses boolean query parameters. */
final class QueryBooleans {

    private static final List<String> FALSE_VALUES = List.of("", "0", "no", "false", "none");

    private QueryBooleans() {}

    /** Returns true for every value that is not in {@link #FALSE_VALUES}, ignoring case. */
    static boolean parseLenient(String text) {
        return !FALSE_VALUES.contains(text.strip().toLowerCase(Locale.ROOT));
    }

    /** @throws SkepException if Go's {@code strconv.ParseBool} would reject the text */
    static boolean parse(String name, String text) {
        return switch (text) {
            case "1", "t", "T", "true", "TRUE", "True" -> true;
            case "0", "f", "F", "false", "FALSE", "False" -> false;
            default ->
                throw SkepException.user(
                        "INVALID_ARGUMENT", "invalid value '" + text + "' for " + name, "true or false");
        };
    }
}
