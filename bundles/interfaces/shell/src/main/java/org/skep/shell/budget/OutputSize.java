package org.skep.shell.budget;

import java.util.Collection;
import java.util.Map;
import org.skep.template.Bytes;

/** Estimates the memory for building and printing output. */
public final class OutputSize {

    private static final long ROW_BYTES = 512;
    private static final int ROW_LENGTH = 128;
    private static final long VALUE_BYTES = 64;

    /** Printing copies a text. */
    private static final long CHARACTER_BYTES = 3;

    private OutputSize() {}

    public static long ofTable(int rows) {
        return rows * ROW_BYTES;
    }

    /** Returns what a long row needs in addition to {@link #ofTable}. */
    public static long ofLongRow(String row) {
        return CHARACTER_BYTES * Math.max(0, row.length() - ROW_LENGTH);
    }

    /** Estimates a tree of maps and lists. Any other object counts as a reference to the stored state. */
    public static long ofTree(Object value) {
        if (value instanceof Map<?, ?> map) {
            return ofTree(map.keySet()) + ofTree(map.values());
        }
        if (value instanceof Collection<?> items) {
            return VALUE_BYTES + items.stream().mapToLong(OutputSize::ofTree).sum();
        }
        return value instanceof String || value instanceof Bytes
                ? VALUE_BYTES + CHARACTER_BYTES * value.toString().length()
                : Long.BYTES;
    }
}
