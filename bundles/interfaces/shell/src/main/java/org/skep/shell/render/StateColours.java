package org.skep.shell.render;

import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Colours the cells of a table that contain a state. */
final class StateColours {

    private static final Pattern GOOD =
            firstWord("running|ready|active|leader|reachable|healthy|succeeded|complete|completed|valid|synced|ok|up");
    private static final Pattern BAD = firstWord("failed|failing|rejected|down|unreachable|unhealthy|error|critical"
            + "|firing|expired|stuck|orphaned|lost|rolled");
    private static final Pattern CHANGING = firstWord("new|pending|assigned|accepted|preparing|starting|joining|drain"
            + "|pause|paused|warning|unknown|waiting|moving|updating|converging|maintenance");
    private static final Pattern FRACTION = Pattern.compile("(\\d{1,9})/(\\d{1,9})(?: .*)?");

    private static final String RED = "31";
    private static final String GREEN = "32";
    private static final String YELLOW = "33";

    private StateColours() {}

    private static Pattern firstWord(String alternatives) {
        return Pattern.compile("(?:" + alternatives + ")\\b", Pattern.CASE_INSENSITIVE);
    }

    static String apply(String cell) {
        return colour(cell)
                .map(code -> "\u001b[" + code + "m" + cell + "\u001b[0m")
                .orElse(cell);
    }

    private static Optional<String> colour(String cell) {
        Matcher replicas = FRACTION.matcher(cell);
        if (replicas.matches()) {
            return Optional.of(replicas.group(1).equals(replicas.group(2)) ? GREEN : YELLOW);
        }
        return Stream.of(Map.entry(BAD, RED), Map.entry(CHANGING, YELLOW), Map.entry(GOOD, GREEN))
                .filter(rule -> rule.getKey().matcher(cell).lookingAt())
                .map(Map.Entry::getValue)
                .findFirst();
    }
}
