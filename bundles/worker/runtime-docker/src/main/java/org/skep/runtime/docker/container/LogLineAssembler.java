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

    private final BiConsumer<Instant, byte[]> sink;
    private final ByteArrayOutputStream prefix = new ByteArrayOutputStream();
    private final ByteArrayOutputStream text = new ByteArrayOutputStream();
    private Instant lineTime;
    private boolean inPrefix = true;

    LogLineAssembler(BiConsumer<Instant, byte[]> sink) {
        this.sink = sink;
    }

    void add(byte[] chunk) {
        for (byte next : chunk) {
            if (inPrefix) {
                addToPrefix(next);
            } else {
                addToText(next);
            }
        }
    }

    private void addToPrefix(byte next) {
        if (next != ' ' && next != '\n' && prefix.size() < MAX_TIMESTAMP_LENGTH) {
            prefix.write(next);
            return;
        }
        inPrefix = false;
        try {
            Instant stamp = Instant.parse(prefix.toString(StandardCharsets.US_ASCII));
            if (lineTime == null) {
                lineTime = stamp;
            }
            prefix.reset();
            if (next == '\n') {
                addToText(next);
            }
        } catch (DateTimeParseException e) {
            // The prefix is not a timestamp, so it belongs to the text.
            byte[] prefixBytes = prefix.toByteArray();
            prefix.reset();
            text.writeBytes(prefixBytes);
            addToText(next);
        }
    }

    private void addToText(byte next) {
        text.write(next);
        if (next == '\n' || text.size() >= MAX_LINE_BYTES) {
            flush();
        } else if (text.size() % ENGINE_CHUNK_BYTES == 0) {
            inPrefix = true;
        }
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
