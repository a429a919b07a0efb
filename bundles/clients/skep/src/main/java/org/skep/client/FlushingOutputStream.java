package org.skep.client;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/**
 * Flushes after every write, and leaves the stream open on close for the client's own messages. Runs a callback on a
 * broken pipe, as with {@code | head}.
 */
final class FlushingOutputStream extends FilterOutputStream {

    private final Runnable onBrokenPipe;

    /** @param onBrokenPipe called when a write fails */
    FlushingOutputStream(OutputStream out, Runnable onBrokenPipe) {
        super(out);
        this.onBrokenPipe = onBrokenPipe;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        try {
            out.write(bytes, offset, length);
            out.flush();
        } catch (IOException e) {
            onBrokenPipe.run();
            throw e;
        }
    }

    @Override
    public void close() throws IOException {
        out.flush();
    }
}
