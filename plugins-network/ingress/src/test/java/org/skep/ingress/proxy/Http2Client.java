package org.skep.ingress.proxy;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Sends single frames of cleartext HTTP/2, because HTTP clients refuse to send an incomplete request. */
final class Http2Client implements AutoCloseable {

    static final int DATA = 0;
    static final int HEADERS = 1;
    static final int RST_STREAM = 3;
    static final int END_STREAM = 1;

    private static final int SETTINGS = 4;
    private static final int PING = 6;
    private static final int END_HEADERS = 4;

    private final Socket socket;
    private final DataInputStream in;
    private int stream = -1;

    Http2Client(Socket socket) throws IOException {
        this.socket = socket;
        in = new DataInputStream(socket.getInputStream());
        EchoTask.write(socket, "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
        send(SETTINGS, 0, 0, new byte[0]);
    }

    /** Opens the next stream, with names and values of less than 127 bytes in turn. */
    void open(int flags, String method, String... headers) throws IOException {
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        encode(block, ":method", method, ":scheme", "http", ":authority", "a.test", ":path", "/");
        encode(block, headers);
        stream += 2;
        send(HEADERS, flags | END_HEADERS, block.toByteArray());
    }

    private static void encode(ByteArrayOutputStream block, String... headers) {
        for (int i = 0; i < headers.length; i++) {
            if (i % 2 == 0) {
                block.write(0);
            }
            block.write(headers[i].length());
            block.writeBytes(headers[i].getBytes(StandardCharsets.US_ASCII));
        }
    }

    void send(int type, int flags, byte[] payload) throws IOException {
        send(type, flags, stream, payload);
    }

    private void send(int type, int flags, int streamId, byte[] payload) throws IOException {
        ByteBuffer frame = ByteBuffer.allocate(9 + payload.length)
                .putInt(payload.length << 8 | type)
                .put((byte) flags)
                .putInt(streamId)
                .put(payload);
        socket.getOutputStream().write(frame.array());
    }

    /** Returns the payload of the current stream's next frame of this type. */
    String await(int type) throws IOException {
        return await(type, stream);
    }

    private String await(int type, int streamId) throws IOException {
        while (true) {
            int lengthAndType = in.readInt();
            in.readByte();
            int id = in.readInt();
            byte[] payload = in.readNBytes(lengthAndType >>> 8);
            if ((lengthAndType & 0xff) == type && id == streamId) {
                return new String(payload, StandardCharsets.ISO_8859_1);
            }
        }
    }

    /** Waits until the server has read all earlier frames. */
    void ping() throws IOException {
        send(PING, 0, 0, new byte[8]);
        await(PING, 0);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
