package org.skep.control.support;

/** Formats user input for error messages. */
public final class ErrorValues {

    private static final int MAX_LENGTH = 80;

    private ErrorValues() {}

    /** Truncates the value and replaces control characters, so that the message stays on one line. */
    public static String sanitize(String value) {
        String line = value.length() > MAX_LENGTH ? value.substring(0, MAX_LENGTH) + "..." : value;
        return line.replaceAll("\\p{Cntrl}", "?");
    }
}
