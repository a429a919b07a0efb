package org.skep.shell.filter;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.skep.api.util.RequestMemory;

/** Buffers lines for a filter. Any thread may add the lines, so the memory is that of the thread that creates the buffer. */
final class LineBuffer {

    /** Estimated bytes per line in addition to its text, including a sort key. */
    private static final int OVERHEAD = 160;

    private final Deque<String> lines = new ArrayDeque<>();
    private final RequestMemory memory = RequestMemory.current();

    void add(String line) {
        memory.reserve(size(line));
        lines.addLast(line);
    }

    String removeFirst() {
        String first = lines.removeFirst();
        memory.release(size(first));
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
        return 2 * line.length() + OVERHEAD;
    }
}
