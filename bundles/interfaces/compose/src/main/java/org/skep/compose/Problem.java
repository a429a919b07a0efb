package org.skep.compose;

import java.util.Comparator;

/**
 * An error or warning about a Compose file.
 *
 * @param fatal whether the problem prevents deployment
 * @param line the line, counted from 1, or 0 if the problem concerns the whole file
 * @param column the column, counted from 1
 */
public record Problem(boolean fatal, String file, int line, int column, String message) {

    public static final Comparator<Problem> BY_POSITION =
            Comparator.comparingInt(Problem::line).thenComparingInt(Problem::column);

    /**
     * Uses the format of compiler messages: {@code compose.yaml:12:7: services.web has no key 'port'; did you mean
     * 'ports'?}
     */
    @Override
    public String toString() {
        return file + (line == 0 ? "" : ":" + line + ":" + column) + ": " + message;
    }
}
