package org.skep.api.command;

import java.util.function.Function;

/**
 * A column of a table, and the corresponding field in other output formats.
 *
 * @param header the table header, such as {@code DESIRED STATE}
 * @param field the name in templates, JSON and YAML, such as {@code DesiredState}; empty if the column appears only in
 *     the default table
 * @param shown whether the default table includes the column; hidden columns are available to templates
 * @param value extracts the value from a row
 */
public record Column<T>(String header, String field, boolean shown, Function<? super T, ?> value) {

    public static <T> Column<T> of(String header, String field, Function<? super T, ?> value) {
        return new Column<>(header, field, true, value);
    }

    public static <T> Column<T> hidden(String header, String field, Function<? super T, ?> value) {
        return new Column<>(header, field, false, value);
    }
}
