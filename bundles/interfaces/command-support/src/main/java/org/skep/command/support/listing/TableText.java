package org.skep.command.support.listing;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Formats and shortens values for tables. */
public final class TableText {

    private static final int SHORT_ID_LENGTH = 12;
    private static final DateTimeFormatter TIMESTAMP = DateTimeFormatter.ofPattern(
                    "yyyy-MM-dd'T'HH:mm:ss.SSSSSSSSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private TableText() {}

    public static String shortId(String id, boolean noTrunc) {
        return noTrunc || id.length() <= SHORT_ID_LENGTH ? id : id.substring(0, SHORT_ID_LENGTH);
    }

    /** Removes the digest from an image reference, unless {@code --no-trunc} is set. */
    public static String shortImage(String image, boolean noTrunc) {
        int digest = image.indexOf('@');
        return noTrunc || digest < 0 ? image : image.substring(0, digest);
    }

    /** Returns one line of at most {@code width} characters, ending with an ellipsis if it was truncated. */
    public static String truncate(String text, int width) {
        String line = text.replaceAll("\\s+", " ");
        return line.length() <= width ? line : line.substring(0, width - 1) + "\u2026";
    }

    /** Formats a time with nine fractional digits, so that all timestamps have the same width. */
    public static String timestamp(Instant time) {
        return TIMESTAMP.format(time);
    }

    /** Capitalizes a word, for example {@code RUNNING} to {@code Running}. */
    public static String capitalize(String word) {
        return word.isEmpty()
                ? word
                : word.substring(0, 1).toUpperCase(Locale.ROOT)
                        + word.substring(1).toLowerCase(Locale.ROOT);
    }
}
