package org.skep.http.client;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.apache.hc.core5.http.impl.io.ChunkedInputStream;
import org.apache.hc.core5.http.impl.io.ContentLengthInputStream;
import org.apache.hc.core5.http.impl.io.IdentityInputStream;
import org.skep.http.Connection;
import org.skep.http.io.BlockInputStream;
import org.skep.http.io.StrictInputBuffer;

/** A single HTTP request and its response, on a dedicated connection that is closed with the call. */
public final class HttpCall implements Closeable {

    /** The connection determines the server, but HTTP/1.1 requires a Host header. */
    private static final String HOST_HEADER = "Host: docker\r\n";

    private static final int BUFFER_SIZE = 64 * 1024;
    private static final byte[] LINE_END = {'\r', '\n'};
    private static final byte[] LAST_CHUNK = "0\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    private final Connection connection;
    private final StrictInputBuffer buffer = new StrictInputBuffer(BUFFER_SIZE);
    private final InputStream incoming;
    private final Runnable onClose;
    private boolean chunked;
    private boolean isHeadRequest;

    /** @param onClose runs when the call is closed */
    public HttpCall(Connection connection, Runnable onClose) {
        this.connection = connection;
        this.incoming = new BlockInputStream() {
            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                return connection.read(target, offset, length);
            }
        };
        this.onClose = onClose;
    }

    /** Sends a request with its complete body. */
    public void send(String method, String target, List<Map.Entry<String, String>> headers, byte[] body)
            throws IOException {
        String contentLengthHeader =
                body.length == 0 && method.equals("GET") ? "" : "Content-Length: " + body.length + "\r\n";
        byte[] head = encodeHead(method, target, headers, contentLengthHeader);
        byte[] all = new byte[head.length + body.length];
        System.arraycopy(head, 0, all, 0, head.length);
        System.arraycopy(body, 0, all, head.length, body.length);
        connection.write(all, 0, all.length);
    }

    /**
     * Starts a request whose body follows through {@link #write} and {@link #end}.
     *
     * @param length the length of the body, or a negative number if it is unknown
     */
    public void begin(String method, String target, List<Map.Entry<String, String>> headers, long length)
            throws IOException {
        chunked = length < 0;
        String framingHeader = chunked ? "Transfer-Encoding: chunked\r\n" : "Content-Length: " + length + "\r\n";
        byte[] head = encodeHead(method, target, headers, framingHeader);
        connection.write(head, 0, head.length);
    }

    private byte[] encodeHead(
            String method, String target, List<Map.Entry<String, String>> headers, String framingHeader) {
        isHeadRequest = method.equals("HEAD");
        StringBuilder head = new StringBuilder(method + " " + target + " HTTP/1.1\r\n" + HOST_HEADER);
        headers.forEach(header -> head.append(header.getKey() + ": " + header.getValue() + "\r\n"));
        return head.append(framingHeader).append("\r\n").toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    public void write(byte[] data, int length) throws IOException {
        if (!chunked) {
            connection.write(data, 0, length);
        } else if (length > 0) {
            byte[] sizeLine = (Integer.toHexString(length) + "\r\n").getBytes(StandardCharsets.US_ASCII);
            ByteBuffer chunk = ByteBuffer.allocate(sizeLine.length + length + LINE_END.length);
            chunk.put(sizeLine).put(data, 0, length).put(LINE_END);
            connection.write(chunk.array(), 0, chunk.capacity());
        }
    }

    /** Ends the request body. */
    public void end() throws IOException {
        if (chunked) {
            connection.write(LAST_CHUNK, 0, LAST_CHUNK.length);
        }
    }

    /** Waits for the response's status and headers. */
    public AnswerHead head() throws IOException {
        return AnswerHead.read(buffer, incoming);
    }

    /** Returns the response body, or the raw input of a hijacked connection. */
    public InputStream body(AnswerHead head) throws IOException {
        if (isHeadRequest) {
            return InputStream.nullInputStream();
        }
        InputStream content = decode(head);
        // Closing a stream of HttpCore would wait for the end of the body, which may be endless.
        return new BlockInputStream() {
            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                return length == 0 ? 0 : content.read(target, offset, length);
            }
        };
    }

    private InputStream decode(AnswerHead head) throws IOException {
        if (head.status() != AnswerHead.SWITCHING) {
            if (head.chunked()) {
                return new ChunkedInputStream(buffer, incoming);
            }
            if (head.length() >= 0) {
                return new ContentLengthInputStream(buffer, incoming, head.length());
            }
        }
        return new IdentityInputStream(buffer, incoming);
    }

    /** Half-closes a hijacked connection. */
    public void endOutput() throws IOException {
        connection.endOutput();
    }

    @Override
    public void close() throws IOException {
        onClose.run();
        connection.close();
    }
}
