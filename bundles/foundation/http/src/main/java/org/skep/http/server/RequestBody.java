package org.skep.http.server;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Decodes a request body with a fixed length or chunked encoding. */
final class RequestBody extends InputStream {

    private static final int MAX_LINE_LENGTH = 4096;
    private static final int MAX_TRAILERS = 64;

    /** Chunk extensions are ignored. */
    private static final Pattern CHUNK_HEADER = Pattern.compile("([0-9A-Fa-f]{1,15})(?:;.*)?");

    private final ConnectionInput input;
    private final boolean chunked;
    private long remaining;
    private boolean firstChunk = true;
    private volatile boolean ended;

    /** @param length the length from the {@link RequestHead} */
    RequestBody(ConnectionInput input, long length) {
        this.input = input;
        chunked = length == RequestHead.CHUNKED;
        remaining = Math.max(0, length);
        ended = length == 0;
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
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        if (chunked && !ended && remaining == 0) {
            nextChunk();
        }
        if (ended) {
            return -1;
        }
        int count = input.read(target, offset, (int) Math.min(length, remaining));
        if (count < 0) {
            throw truncated();
        }
        remaining -= count;
        ended = !chunked && remaining == 0;
        return count;
    }

    private void nextChunk() throws IOException {
        if (!firstChunk && !readLine().isEmpty()) {
            throw new BadRequestException("a chunk is longer than its declared size");
        }
        firstChunk = false;
        Matcher chunkHeader = CHUNK_HEADER.matcher(readLine());
        if (!chunkHeader.matches()) {
            throw new BadRequestException("a chunk does not begin with its length");
        }
        remaining = Long.parseLong(chunkHeader.group(1), 16);
        if (remaining == 0) {
            skipTrailers();
            ended = true;
        }
    }

    private void skipTrailers() throws IOException {
        for (int i = 0; !readLine().isEmpty(); i++) {
            if (i == MAX_TRAILERS) {
                throw new BadRequestException("there are more than " + MAX_TRAILERS + " headers after the body");
            }
        }
    }

    /** Reads a line of the chunked framing. */
    private String readLine() throws IOException {
        try {
            return input.readLine(MAX_LINE_LENGTH);
        } catch (EOFException e) {
            throw truncated();
        } catch (BadRequestException e) {
            // Replace status 431, because that status and its message refer to the request headers.
            throw e.status() == 431
                    ? new BadRequestException("a chunk header or trailer is longer than " + MAX_LINE_LENGTH + " bytes")
                    : e;
        }
    }

    private static BadRequestException truncated() {
        return new BadRequestException("the connection ended before the end of the request body");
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
