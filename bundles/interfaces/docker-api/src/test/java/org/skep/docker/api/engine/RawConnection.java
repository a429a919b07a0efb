package org.skep.docker.api.engine;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.skep.http.Connection;
import org.skep.http.SocketConnection;

/** One end of a connection, on which a test sends and reads raw bytes. */
final class RawConnection implements Closeable {

    private final Connection connection;
    private final InputStream input;

    RawConnection(SocketChannel channel) {
        connection = new SocketConnection(channel);
        input = new BufferedInputStream(new InputStream() {
            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
            }

            @Override
            public int read(byte[] buffer, int offset, int length) throws IOException {
                return connection.read(buffer, offset, length);
            }
        });
    }

    static RawConnection connect(Path socket) throws IOException {
        return new RawConnection(SocketChannel.open(UnixDomainSocketAddress.of(socket)));
    }

    void send(String text) throws IOException {
        send(text.getBytes(StandardCharsets.UTF_8));
    }

    void send(byte[] data) throws IOException {
        connection.write(data, 0, data.length);
    }

    /** Reads up to the next empty line. */
    String readHead() throws IOException {
        StringBuilder readHead = new StringBuilder();
        for (String readLine = readLine(); !readLine.isEmpty(); readLine = readLine()) {
            readHead.append(readLine).append('\n');
        }
        return readHead.toString();
    }

    String readLine() throws IOException {
        StringBuilder text = new StringBuilder();
        for (int readString = input.read(); readString != '\n'; readString = input.read()) {
            if (readString < 0) {
                throw new EOFException();
            }
            text.append((char) readString);
        }
        return text.toString().stripTrailing();
    }

    String readString(int bytes) throws IOException {
        return new String(input.readNBytes(bytes), StandardCharsets.UTF_8);
    }

    InputStream input() {
        return input;
    }

    /** Reads until the peer ends its output. */
    String readAll() throws IOException {
        return new String(input.readAllBytes(), StandardCharsets.UTF_8);
    }

    void endOutput() throws IOException {
        connection.endOutput();
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
