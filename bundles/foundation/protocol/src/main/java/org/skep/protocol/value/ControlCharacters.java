package org.skep.protocol.value;

import java.util.regex.Pattern;

/** Replaces control characters with spaces, because a stored text such as a label must not control a terminal. */
public final class ControlCharacters {

    private static final Pattern ALL = Pattern.compile("\\p{Cc}");
    private static final Pattern EXCEPT_LAYOUT = Pattern.compile("[\\p{Cc}&&[^\\n\\t]]");

    private ControlCharacters() {}

    public static boolean occurIn(String text) {
        return ALL.matcher(text).find();
    }

    public static String replace(String text) {
        return ALL.matcher(text).replaceAll(" ");
    }

    /** Like {@link #replace}, but keeps line breaks and tabs. */
    public static String replaceExceptLayout(String text) {
        return EXCEPT_LAYOUT.matcher(text).replaceAll(" ");
    }
}
