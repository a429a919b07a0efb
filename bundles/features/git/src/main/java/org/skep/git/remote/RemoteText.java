package org.skep.git.remote;

/** Prepares text from a server or a repository for tables and terminals. */
public final class RemoteText {

    private static final int MAX_LENGTH = 600;

    private RemoteText() {}

    /** Returns one line of limited length. */
    public static String printable(String text) {
        return abbreviate(text.replaceAll("\\p{C}+", " ").strip(), MAX_LENGTH);
    }

    public static String abbreviate(String text, int length) {
        return text.codePointCount(0, text.length()) <= length
                ? text
                : text.substring(0, text.offsetByCodePoints(0, length - 3)) + "...";
    }
}
