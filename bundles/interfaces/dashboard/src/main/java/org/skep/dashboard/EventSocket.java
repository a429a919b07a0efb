package org.skep.dashboard;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import org.skep.api.SkepException;
import org.skep.api.util.Threads;
import org.skep.http.Connection;
import org.skep.http.Exchange;
import org.skep.template.Json;

/**
 * Sends JSON messages over a WebSocket (RFC 6455). Unlike HTTP responses, WebSockets do not count towards the browser's
 * six connections for each server, so open streams cannot delay a command. The browser sends no messages.
 */
final class EventSocket implements AutoCloseable {

    /** The page reports a lost connection after three missed heartbeats. */
    static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(3);

    private static final String HANDSHAKE_SUFFIX = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
    private static final int FINAL_TEXT_FRAME = 0x81;
    private static final int SHORT_LENGTH = 126;
    private static final int LONG_LENGTH = 127;

    private final Connection connection;
    private final Thread reader;

    EventSocket(Exchange exchange) throws IOException {
        String key = exchange.header("Sec-WebSocket-Key")
                .orElseThrow(() -> SkepException.user(
                        "INVALID_ARGUMENT",
                        "this endpoint requires a WebSocket",
                        "a proxy in front of the dashboard must pass the header Upgrade"));
        connection = exchange.takeOver(
                101, Map.of("Connection", "Upgrade", "Upgrade", "websocket", "Sec-WebSocket-Accept", accept(key)));
        reader = Threads.start("skep-dashboard-socket", this::awaitClose);
    }

    private static String accept(String key) {
        try {
            byte[] text = (key + HANDSHAKE_SUFFIX).getBytes(StandardCharsets.US_ASCII);
            return Base64.getEncoder()
                    .encodeToString(MessageDigest.getInstance("SHA-1").digest(text));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Any input ends the stream, because the page sends only the closing frame, and reconnects by itself. */
    private void awaitClose() {
        try {
            connection.read(new byte[1], 0, 1);
        } catch (IOException e) {
            // The end of this thread reports the closed connection.
        }
    }

    boolean isOpen() {
        return reader.isAlive();
    }

    void send(Object value) throws IOException {
        byte[] text = Json.compact(value).getBytes(StandardCharsets.UTF_8);
        ByteBuffer frame = ByteBuffer.allocate(text.length + 2 + Long.BYTES).put((byte) FINAL_TEXT_FRAME);
        if (text.length < SHORT_LENGTH) {
            frame.put((byte) text.length);
        } else if (text.length <= 0xffff) {
            frame.put((byte) SHORT_LENGTH).putShort((short) text.length);
        } else {
            frame.put((byte) LONG_LENGTH).putLong(text.length);
        }
        connection.write(frame.put(text).array(), 0, frame.position());
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
