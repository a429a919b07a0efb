package org.skep.template;

import java.util.function.Function;

/**
 * A column header. The header replaces a field's value in the header row, and functions that transform values leave the
 * header unchanged.
 */
public record Heading(String text) implements Function<String, Object> {

    /**
     * Handles a method call such as {@code .Label "zone"} in the header row: the call's argument becomes the column
     * header.
     */
    @Override
    public Object apply(String argument) {
        return new Heading(argument);
    }

    @Override
    public String toString() {
        return text;
    }
}
