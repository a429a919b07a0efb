package org.skep.protocol.value;

/** Thrown for a value that cannot be parsed. The one-line message quotes the value and gives the expected form. */
public final class ValueException extends IllegalArgumentException {

    private static final long serialVersionUID = 1L;
    private static final int MAX_SHOWN_LENGTH = 80;

    /** @param expectedType the expected type, such as {@code a duration} */
    public ValueException(String value, String expectedType, String hint) {
        super("'" + shown(value) + "' is not " + expectedType + ": " + hint);
    }

    /** Truncates a value and replaces its control characters, so that an error message stays on one line. */
    public static String shown(String value) {
        String printable = value.codePoints()
                .limit(MAX_SHOWN_LENGTH)
                .map(c -> Character.isISOControl(c) ? '?' : c)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
        return printable.length() < value.length() ? printable + "..." : printable;
    }
}
