package org.skep.shell.budget;

import org.skep.api.command.ListOptions;

/** Estimates the memory for building and printing a table. */
public final class TableSize {

    private static final long ROW_BYTES = 512;

    /** The YAML writer holds a tree of all rows. */
    private static final long YAML_ROW_BYTES = 4096;

    private TableSize() {}

    public static long of(int rows, ListOptions options) {
        return rows * (options.format().equals("yaml") ? YAML_ROW_BYTES : ROW_BYTES);
    }
}
