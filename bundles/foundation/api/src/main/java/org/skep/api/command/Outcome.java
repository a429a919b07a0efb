package org.skep.api.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.skep.api.SkepException;
import org.skep.api.util.RequestMemory;

/** The result of a command. The shell renders the result; commands do not print results. */
public sealed interface Outcome {

    /** Success without output. */
    static Outcome done() {
        return new Text(List.of());
    }

    static Outcome text(String... lines) {
        return new Text(List.of(lines));
    }

    /** A table that honors {@code --format}, {@code -q} and {@code --no-trunc}. */
    static <T> Outcome table(List<Column<T>> columns, List<T> rows, ListOptions options) {
        return new Table<>(columns, rows, options);
    }

    /**
     * Complete objects, as {@code inspect} prints them. The default format is JSON.
     *
     * @param objects trees of maps, lists, strings, numbers and booleans, in output order
     * @param format empty, {@code json}, {@code yaml} or a Go template
     */
    static Outcome objects(List<Map<String, Object>> objects, String format) {
        return new Objects(objects, format);
    }

    /** One object, printed as a YAML document. */
    static Outcome document(Map<String, Object> content) {
        return new Document(content);
    }

    /** A failure whose reason the command has already printed. */
    static Outcome failed() {
        return new Failed();
    }

    /** The exit status of a program that the command ran. Nothing more is printed. */
    static Outcome exit(int status) {
        return new Exit(status, Optional.empty());
    }

    /** Like {@link #exit(int)}, with the error that prevented the program from running. */
    static Outcome exit(int status, SkepException problem) {
        return new Exit(status, Optional.of(problem));
    }

    /**
     * Output that updates continuously. On a terminal, each frame replaces the previous frame. Otherwise each frame is
     * appended.
     */
    static Outcome live(Frames frames) {
        return new Live(frames);
    }

    /**
     * Applies the action to every item. Continues after a failure, but stops when the thread is interrupted. Failures
     * are reported together and determine the exit status.
     */
    static <T> Outcome each(Iterable<T> items, Function<T, Outcome> action) {
        List<Outcome> outcomes = new ArrayList<>();
        List<SkepException> failures = new ArrayList<>();
        for (T item : items) {
            try {
                Outcome outcome = action.apply(item);
                if (outcome instanceof Text text) {
                    // A string object takes about 48 bytes, and printing copies its characters.
                    RequestMemory.current()
                            .reserve(text.lines().stream()
                                    .mapToLong(line -> 48 + 3L * line.length())
                                    .sum());
                }
                outcomes.add(outcome);
            } catch (SkepException e) {
                failures.add(e);
                // Skip the remaining items after Ctrl-C, and if their output cannot fit.
                if (Thread.currentThread().isInterrupted() || e.code().equals(RequestMemory.EXCEEDED)) {
                    break;
                }
            }
        }
        return failures.isEmpty() && outcomes.size() == 1 ? outcomes.get(0) : new Several(outcomes, failures);
    }

    /** Lines of plain text. */
    record Text(List<String> lines) implements Outcome {
        public Text {
            lines = List.copyOf(lines);
        }
    }

    /** Exit status 1 without further output. */
    record Failed() implements Outcome {}

    /**
     * The exit status of a program that the command ran.
     *
     * @param problem the error that prevented the program from running, if any
     */
    record Exit(int status, Optional<SkepException> problem) implements Outcome {}

    /** Output that updates continuously. */
    record Live(Frames frames) implements Outcome {}

    /** The source of frames for {@link Live} output. */
    @FunctionalInterface
    interface Frames {
        /**
         * Blocks until the next frame is due.
         *
         * @return the next frame, or empty if there are no more
         * @throws InterruptedException if the user presses Ctrl-C
         */
        Optional<Outcome> next() throws InterruptedException;
    }

    /** A table. {@code -q} prints its first column. */
    record Table<T>(List<Column<T>> columns, List<T> rows, ListOptions options) implements Outcome {
        public Table {
            columns = List.copyOf(columns);
            rows = List.copyOf(rows);
        }
    }

    /** Complete objects, as {@code inspect} prints them. */
    record Objects(List<Map<String, Object>> objects, String format) implements Outcome {
        public Objects {
            objects = List.copyOf(objects);
        }
    }

    /** One object as a YAML document. */
    record Document(Map<String, Object> content) implements Outcome {}

    /** The results and failures of an action on several items. */
    record Several(List<Outcome> outcomes, List<SkepException> failures) implements Outcome {
        public Several {
            outcomes = List.copyOf(outcomes);
            failures = List.copyOf(failures);
        }
    }
}
