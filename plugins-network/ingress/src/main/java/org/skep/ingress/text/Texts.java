package org.skep.ingress.text;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import org.skep.api.util.Sha256;

/** Formats text for tables, errors and file names. */
public final class Texts {

    private static final int MAX_LINE_LENGTH = 300;
    private static final int DIGEST_BYTES = 12;

    private Texts() {}

    /** Converts text from users or other systems to one short line. */
    public static String line(String text) {
        String line = text.replaceAll("[\\p{Cc}\\s]+", " ").strip();
        return line.length() > MAX_LINE_LENGTH ? line.substring(0, MAX_LINE_LENGTH) + "..." : line;
    }

    public static String quote(String text) {
        return "'" + line(text) + "'";
    }

    public static String time(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    /** Returns a short hexadecimal digest. */
    public static String digest(String text) {
        return HexFormat.of().formatHex(Sha256.of(text.getBytes(StandardCharsets.UTF_8)), 0, DIGEST_BYTES);
    }
}
