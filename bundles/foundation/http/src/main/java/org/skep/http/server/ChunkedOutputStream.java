package org.skep.http.server;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/** Writes a response body of unknown length: one chunk per flush, and an empty chunk on close. */
final class ChunkedOutputStream extends OutputStream {

    private static final int FLUSH_THRESHOLD = 32 * 1024;
    private static final byte[] LAST_CHUNK = "0\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    private final Output output;
    private final boolean chunked;
    private final ByteArrayOutputStream pending = new ByteArrayOutputStream();
    private boolean closed;

    /** The destination of the encoded bytes. */
    @FunctionalInterface
    interface Output {
        void write(byte[] bytes) throws IOException;
    }

    /** @param chunked whether the client supports chunked encoding; if not, closing the connection ends the body */
    ChunkedOutputStream(Output output, boolean chunked) {
        this.output = output;
        this.chunked = chunked;
    }

    @Override
    public void write(int b) throws IOException {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        if (closed) {
            throw new IOException("the response has ended");
        }
        pending.write(bytes, offset, length);
        if (pending.size() >= FLUSH_THRESHOLD) {
            flush();
        }
    }

    @Override
    public void flush() throws IOException {
        if (pending.size() > 0) {
            output.write(takePendingChunk().toByteArray());
        }
    }

    private ByteArrayOutputStream takePendingChunk() {
        ByteArrayOutputStream encoded = new ByteArrayOutputStream(pending.size() + 16);
        if (pending.size() > 0 && chunked) {
            encoded.writeBytes((Integer.toHexString(pending.size()) + "\r\n").getBytes(StandardCharsets.US_ASCII));
        }
        encoded.writeBytes(pending.toByteArray());
        if (pending.size() > 0 && chunked) {
            encoded.write('\r');
            encoded.write('\n');
        }
        pending.reset();
        return encoded;
    }

    @Override
    public void close() throws IOException {
        if (closed) {
            return;
        }
        closed = true;
        ByteArrayOutputStream finalBytes = takePendingChunk();
        if (chunked) {
            finalBytes.writeBytes(LAST_CHUNK);
        }
        output.write(finalBytes.toByteArray());
    }
}
