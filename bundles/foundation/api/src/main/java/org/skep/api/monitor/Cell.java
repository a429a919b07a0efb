package org.skep.api.monitor;

import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A cell of a table in the dashboard.
 *
 * @param text plain text, in which the dashboard shows ISO 8601 times as relative times
 * @param link the segments of a path in the dashboard, such as {@code services} and {@code web}; empty for no link
 * @param trend a series that the cell shows as a sparkline
 */
public record Cell(String text, State state, List<String> link, Optional<SeriesKey> trend) {

    /** The icon and the color of a cell. */
    public enum State {
        NONE,
        GOOD,
        IDLE,
        BAD
    }

    public Cell {
        Objects.requireNonNull(text);
        link = List.copyOf(link);
    }

    public static Cell of(String text) {
        return state(text, State.NONE);
    }

    public static Cell state(String text, State state) {
        return new Cell(text, state, List.of(), Optional.empty());
    }

    public static Cell link(String text, String... path) {
        return new Cell(text, State.NONE, List.of(path), Optional.empty());
    }

    public static Cell service(String name) {
        return name.isEmpty() ? of("") : link(name, "services", name);
    }

    public static Cell trend(String text, SeriesKey series) {
        return new Cell(text, State.NONE, List.of(), Optional.of(series));
    }
}
