package org.skep.http;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

/**
 * A connection over a socket channel. It avoids the JDK's channel streams, in which a blocked read also blocks writes.
 */
public final class SocketConnection implements Connection {

    /** Large writes are split, because the JDK caches a buffer per thread that is as large as the largest write. */
    private static final int MAX_WRITE_SIZE = 64 * 1024;

    private final SocketChannel channel;

    /** @param channel a channel in blocking mode */
    public SocketConnection(SocketChannel channel) {
        this.channel = channel;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
        return channel.read(ByteBuffer.wrap(buffer, offset, length));
    }

    @Override
    public void write(byte[] buffer, int offset, int length) throws IOException {
        int end = offset + length;
        for (int next = offset; next < end; ) {
            next += channel.write(ByteBuffer.wrap(buffer, next, Math.min(MAX_WRITE_SIZE, end - next)));
        }
    }

    @Override
    public void endOutput() throws IOException {
        channel.shutdownOutput();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
