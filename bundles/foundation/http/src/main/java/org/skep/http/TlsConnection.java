package org.skep.http;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import javax.net.ssl.SSLSocket;

/** A TLS 1.3 connection, which supports half-close. */
public record TlsConnection(SSLSocket socket, SocketChannel channel) implements Connection {

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
        return socket.getInputStream().read(buffer, offset, length);
    }

    @Override
    public void write(byte[] buffer, int offset, int length) throws IOException {
        socket.getOutputStream().write(buffer, offset, length);
    }

    @Override
    public void endOutput() throws IOException {
        socket.shutdownOutput();
    }

    /**
     * Closes the underlying channel. Closing the TLS socket would block while a thread writes to a client that is not
     * reading.
     */
    @Override
    public void close() throws IOException {
        channel.close();
    }
}
