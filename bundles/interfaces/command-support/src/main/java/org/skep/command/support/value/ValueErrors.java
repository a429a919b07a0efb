package org.skep.command.support.value;

import java.util.function.Function;
import org.skep.protocol.value.ValueException;
import picocli.CommandLine.TypeConversionException;

/** Creates the picocli errors for invalid flag values. */
public final class ValueErrors {

    private ValueErrors() {}

    /**
     * Creates a one-line error that names the value and describes the expected format.
     *
     * @param description the expected kind of value, such as {@code a port}
     */
    public static TypeConversionException invalid(String value, String description, String hint) {
        return error(new ValueException(value, description, hint).getMessage());
    }

    static TypeConversionException error(String message) {
        return new TypeConversionException(message);
    }

    /** Applies a parser that is shared with Compose files, and converts its errors for picocli. */
    public static <T> T parse(Function<String, T> parser, String text) {
        try {
            return parser.apply(text);
        } catch (ValueException e) {
            throw error(e.getMessage());
        }
    }

    /** Shortens and escapes a value, so that an error stays on one line. */
    public static String printable(String value) {
        return ValueException.shown(value);
    }
}
