package org.skep.runtime.docker.container;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.function.BiConsumer;

/**
 * Assembles log lines of the form {@code TIME SPACE TEXT LF} from chunks of any size. The engine splits lines at 16 KiB
 * and gives each part a timestamp; this class joins the parts.
 */
final class LogLineAssembler {

    private static final int ENGINE_CHUNK_BYTES = 16 * 1024;
    private static final int MAX_LINE_BYTES = 64 * 1024;
    private static final int MAX_TIMESTAMP_LENGTH = 40;
    private static final int STAMP_LENGTH = "2006-01-02T15:04:05.000000000Z".length();
    private static final int NANOS_START = "2006-01-02T15:04:05.".length();

    private final BiConsumer<Instant, byte[]> sink;
    private final ByteArrayOutputStream prefix = new ByteArrayOutputStream();
    private final ByteArrayOutputStream text = new ByteArrayOutputStream();
    private Instant lineTime;
    private boolean inPrefix = true;
    private String parsedStamp = "";
    private long parsedSecond;

    LogLineAssembler(BiConsumer<Instant, byte[]> sink) {
        this.sink = sink;
    }

    void add(byte[] chunk) {
        int position = 0;
        while (position < chunk.length) {
            position = inPrefix ? addToPrefix(chunk, position) : addToText(chunk, position);
        }
    }

    /** Returns the position of the first byte that remains to be added. */
    private int addToPrefix(byte[] chunk, int from) {
        int limit = Math.min(chunk.length, from + MAX_TIMESTAMP_LENGTH - prefix.size());
        int end = from;
        while (end < limit && chunk[end] != ' ' && chunk[end] != '\n') {
            end++;
        }
        prefix.write(chunk, from, end - from);
        if (end == chunk.length) {
            return end;
        }
        inPrefix = false;
        try {
            Instant stamp = parse(prefix.toString(StandardCharsets.US_ASCII));
            if (lineTime == null) {
                lineTime = stamp;
            }
            return chunk[end] == '\n' ? end : end + 1;
        } catch (DateTimeParseException | NumberFormatException e) {
            // The prefix is not a timestamp, so it belongs to the text.
            text.writeBytes(prefix.toByteArray());
            return end;
        } finally {
            prefix.reset();
        }
    }

    /** Parses the date once for each second, because that takes longer than all other work on a line. */
    private Instant parse(String stamp) {
        if (stamp.length() == STAMP_LENGTH && stamp.regionMatches(0, parsedStamp, 0, NANOS_START)) {
            return Instant.ofEpochSecond(
                    parsedSecond, Integer.parseUnsignedInt(stamp, NANOS_START, STAMP_LENGTH - 1, 10));
        }
        Instant time = Instant.parse(stamp);
        parsedStamp = stamp;
        parsedSecond = time.getEpochSecond();
        return time;
    }

    private int addToText(byte[] chunk, int from) {
        int limit = Math.min(chunk.length, from + ENGINE_CHUNK_BYTES - text.size() % ENGINE_CHUNK_BYTES);
        int end = from + 1;
        while (end < limit && chunk[end - 1] != '\n') {
            end++;
        }
        text.write(chunk, from, end - from);
        if (chunk[end - 1] == '\n' || text.size() >= MAX_LINE_BYTES) {
            flush();
        } else if (text.size() % ENGINE_CHUNK_BYTES == 0) {
            inPrefix = true;
        }
        return end;
    }

    /** Emits the buffered text, even if the line is incomplete. */
    void flush() {
        if (text.size() > 0) {
            sink.accept(lineTime == null ? Instant.EPOCH : lineTime, text.toByteArray());
        }
        text.reset();
        lineTime = null;
        inPrefix = true;
    }
}
