package org.skep.shell.filter;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.skep.api.SkepException;

/** Buffers lines for a filter. The size is limited, because the buffer uses the daemon's memory. */
final class LineBuffer {

    private static final int MAX_MEGABYTES = 32;
    /** Estimated bytes per line in addition to its text. */
    private static final int OVERHEAD = 64;

    private final Deque<String> lines = new ArrayDeque<>();
    private long size;

    void add(String line) {
        size += size(line);
        if (size > MAX_MEGABYTES << 20) {
            throw SkepException.user(
                    "TOO_MANY_LINES",
                    "the input exceeds the " + MAX_MEGABYTES + " MB that a filter can hold",
                    "select fewer lines first, for example with grep");
        }
        lines.addLast(line);
    }

    String removeFirst() {
        String first = lines.removeFirst();
        size -= size(first);
        return first;
    }

    int count() {
        return lines.size();
    }

    Stream<String> stream() {
        return lines.stream();
    }

    /** Passes all lines to the consumer and empties the buffer. */
    void drainTo(Consumer<String> next) {
        while (!lines.isEmpty()) {
            next.accept(removeFirst());
        }
    }

    private static int size(String line) {
        return line.length() + OVERHEAD;
    }
}
