package org.skep.shell.frames;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Carries frames on the streams of an SSH channel. Unlike the JDK's adapters, this class flushes each write, and an
 * interrupt does not close the streams. The buffers must have arrays.
 */
public final class StreamChannel implements ByteChannel {

    private final InputStream in;
    private final OutputStream out;
    private final Closeable onClose;
    private final AtomicBoolean open = new AtomicBoolean(true);

    public StreamChannel(InputStream in, OutputStream out, Closeable onClose) {
        this.in = in;
        this.out = out;
        this.onClose = onClose;
    }

    @Override
    public int read(ByteBuffer buffer) throws IOException {
        int count = in.read(buffer.array(), buffer.arrayOffset() + buffer.position(), buffer.remaining());
        buffer.position(buffer.position() + Math.max(0, count));
        return count;
    }

    @Override
    public int write(ByteBuffer buffer) throws IOException {
        int count = buffer.remaining();
        out.write(buffer.array(), buffer.arrayOffset() + buffer.position(), count);
        out.flush();
        buffer.position(buffer.limit());
        return count;
    }

    @Override
    public boolean isOpen() {
        return open.get();
    }

    @Override
    public void close() throws IOException {
        if (open.getAndSet(false)) {
            onClose.close();
        }
    }
}
