package org.skep.http.server;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.util.regex.Pattern;
import org.apache.hc.core5.http.ConnectionClosedException;
import org.apache.hc.core5.http.MalformedChunkCodingException;
import org.apache.hc.core5.http.MessageConstraintException;
import org.apache.hc.core5.http.TruncatedChunkException;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.ChunkedInputStream;
import org.apache.hc.core5.http.impl.io.ContentLengthInputStream;
import org.skep.http.io.BlockInputStream;

/** Decodes a request body with a fixed length or chunked encoding. */
final class RequestBody extends BlockInputStream {

    private static final int MAX_LINE_LENGTH = 4096;
    private static final int MAX_TRAILERS = 64;

    /** An empty line, a chunk's size with its extensions, or a trailer. HttpCore alone would accept a sign or a space. */
    private static final Pattern FRAMING_LINE =
            Pattern.compile("(?s)|[0-9A-Fa-f]{1,15}(;.*)?|" + RequestHead.HEADER_NAME + ":.*");

    private static final Http1Config CONFIG =
            Http1Config.custom().setMaxHeaderCount(MAX_TRAILERS + 1).build();

    private final InputStream content;
    private final boolean chunked;
    private long remaining;
    private volatile boolean ended;

    /** @param length the length from the {@link RequestHead} */
    RequestBody(ConnectionInput input, long length) {
        chunked = length == RequestHead.CHUNKED;
        remaining = Math.max(0, length);
        ended = length == 0;
        input.buffer().setLineCheck(RequestBody::checkFraming);
        content = chunked
                ? new ChunkedInputStream(input.buffer(), input.source(), CONFIG)
                : new ContentLengthInputStream(input.buffer(), input.source(), length);
    }

    private static void checkFraming(String line) throws BadRequestException {
        if (line.length() > MAX_LINE_LENGTH) {
            throw new BadRequestException("a chunk header or trailer is longer than " + MAX_LINE_LENGTH + " bytes");
        }
        if (!FRAMING_LINE.matcher(line).matches()) {
            throw new BadRequestException("a chunk does not begin with its length, or does not have that length");
        }
    }

    boolean ended() {
        return ended;
    }

    /** Returns the number of bytes that are known to remain. */
    long remaining() {
        return remaining;
    }

    int limitToRemaining(int requested) {
        return chunked ? requested : (int) Math.min(requested, remaining);
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        if (ended) {
            return -1;
        }
        try {
            int count = length == 0 ? 0 : content.read(target, offset, length);
            remaining -= chunked ? 0 : count;
            ended = chunked ? count < 0 : remaining == 0;
            return count;
        } catch (EOFException | ConnectionClosedException | TruncatedChunkException e) {
            throw new BadRequestException("the connection ended before the end of the request body");
        } catch (ProtocolException | MalformedChunkCodingException | MessageConstraintException e) {
            throw new BadRequestException("the chunks of the request body are invalid: " + e.getMessage());
        }
    }

    /**
     * Discards the rest of the body.
     *
     * @return whether the body ended within the given number of bytes
     */
    boolean skip(int maxBytes) throws IOException {
        if (ended) {
            return true;
        }
        byte[] scratch = new byte[Math.min(maxBytes, 8192)];
        int skipped = 0;
        while (!ended && skipped <= maxBytes && remaining <= maxBytes - skipped) {
            skipped += Math.max(0, read(scratch, 0, scratch.length));
        }
        return ended;
    }
}
