package org.skep.http.client;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/**
 * Decodes a response body with a fixed length or chunked encoding. Fails if the connection ends before the body does.
 */
final class ResponseBody extends InputStream {

    private static final int HEXADECIMAL = 16;

    private final InputStream in;
    private final boolean chunked;
    private boolean firstChunkStarted;
    private boolean lastChunkRead;

    /** The bytes left in the body or in the current chunk. */
    private long remaining;

    private ResponseBody(InputStream in, boolean chunked, long remaining) {
        this.in = in;
        this.chunked = chunked;
        this.remaining = remaining;
    }

    static ResponseBody chunked(InputStream in) {
        return new ResponseBody(in, true, 0);
    }

    static ResponseBody ofLength(InputStream in, long length) {
        return new ResponseBody(in, false, length);
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        if (remaining == 0 && (!chunked || lastChunkRead || !nextChunk())) {
            return -1;
        }
        int count = in.read(buffer, offset, (int) Math.min(length, remaining));
        if (count < 0) {
            throw new EOFException("the connection closed before the end of the response");
        }
        remaining -= count;
        return count;
    }

    private boolean nextChunk() throws IOException {
        // Skip the CRLF that follows the previous chunk's data.
        if (firstChunkStarted) {
            AnswerHead.readLine(in);
        }
        firstChunkStarted = true;
        String size = AnswerHead.readLine(in).replaceFirst(";.*", "").strip();
        try {
            remaining = parseChunkSize(size);
        } catch (NumberFormatException e) {
            throw new IOException("the response has the invalid chunk size \"" + size + "\"", e);
        }
        lastChunkRead = remaining == 0;
        while (lastChunkRead && !AnswerHead.readLine(in).isEmpty()) {
            // Discard trailers.
        }
        return !lastChunkRead;
    }

    private static long parseChunkSize(String text) {
        long size = Long.parseUnsignedLong(text, HEXADECIMAL);
        if (size < 0) {
            throw new NumberFormatException("the size is 2^63 or more");
        }
        return size;
    }
}
