package org.skep.http.server;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Map.Entry;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.hc.core5.http.impl.EnglishReasonPhraseCatalog;
import org.apache.hc.core5.http.impl.io.ChunkedOutputStream;
import org.apache.hc.core5.http.impl.io.IdentityOutputStream;
import org.apache.hc.core5.http.impl.io.SessionOutputBufferImpl;
import org.apache.hc.core5.http.io.SessionOutputBuffer;
import org.skep.http.AnswerListener;
import org.skep.http.Caller;
import org.skep.http.Connection;
import org.skep.http.Exchange;
import org.skep.http.io.BlockInputStream;

/** The server's implementation of a request and its response. */
final class ServerExchange implements Exchange {

    /** The server discards up to this much of a body that the handler did not read, to keep the connection usable. */
    private static final int MAX_DISCARDED_BODY = 256 * 1024;

    /** A body up to this size is sent in one write with the headers. */
    private static final int MAX_SINGLE_WRITE = 64 * 1024;

    /** The longest pause allowed in a request body. */
    private static final Duration BODY_IDLE_TIMEOUT = Duration.ofMinutes(5);

    private static final int CHUNK_SIZE = 16 * 1024;

    /** HttpCore's date generator would use the host's language. */
    private static final DateTimeFormatter DATE_FORMAT = DateTimeFormatter.ofPattern(
                    "EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US)
            .withZone(ZoneOffset.UTC);

    private static final byte[] CONTINUE = "HTTP/1.1 100 Continue\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    /**
     * Headers that the server sets itself. If a proxying handler copies these headers from another connection, the
     * server drops the copies.
     */
    private static final Set<String> HOP_BY_HOP_HEADERS =
            Set.of("connection", "keep-alive", "content-length", "transfer-encoding", "date", "trailer");

    private final RequestHead head;
    private final Caller caller;
    private final ConnectionInput input;
    private final Connection connection;
    private final AnswerListener responseListener;
    private final RequestBody body;
    private final long startNanos = System.nanoTime();
    private boolean continuePending;
    private boolean started;
    private boolean keepAlive;
    private boolean hijacked;

    /** Whether a write to the connection has failed. */
    private volatile boolean broken;

    private Optional<OutputStream> streamedBody = Optional.empty();

    ServerExchange(
            RequestHead head,
            Caller caller,
            ConnectionInput input,
            Connection connection,
            AnswerListener responseListener) {
        this.head = head;
        this.caller = caller;
        this.input = input;
        this.connection = connection;
        this.responseListener = responseListener;
        body = new RequestBody(input, head.length());
        continuePending = head.expectsContinue() && !body.ended();
        keepAlive = head.keepAlive();
    }

    @Override
    public String method() {
        return head.method();
    }

    @Override
    public String path() {
        return head.target().path();
    }

    @Override
    public String rawQuery() {
        return head.target().query();
    }

    @Override
    public Map<String, List<String>> query() {
        return head.target().parameters();
    }

    @Override
    public Optional<String> header(String name) {
        return head.header(name);
    }

    @Override
    public List<Entry<String, String>> headers() {
        return head.headers();
    }

    @Override
    public Caller caller() {
        return caller;
    }

    @Override
    public InputStream body() {
        return new BlockInputStream() {
            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                sendContinue();
                input.setDeadline(BODY_IDLE_TIMEOUT);
                try {
                    return body.read(target, offset, length);
                } finally {
                    input.clearDeadline();
                }
            }

            @Override
            public byte[] readNBytes(int maxBytes) throws IOException {
                // Avoid allocating a buffer that is larger than the body.
                return super.readNBytes(body.limitToRemaining(maxBytes));
            }
        };
    }

    /** Sends 100 Continue if the client waits for it before sending the body. */
    private synchronized void sendContinue() throws IOException {
        if (continuePending && !started) {
            continuePending = false;
            write(CONTINUE);
        }
    }

    @Override
    public void answer(int status, Map<String, String> headers, byte[] content) throws IOException {
        boolean statusForbidsBody = status == 204 || status == 304;
        StringBuilder text = startResponse(status, headers);
        if (!statusForbidsBody) {
            text.append("Content-Length: ").append(content.length).append("\r\n");
        }
        byte[] headBytes = finishHead(text);
        if (statusForbidsBody || method().equals("HEAD")) {
            write(headBytes);
        } else if (content.length > MAX_SINGLE_WRITE) {
            write(headBytes);
            write(content);
        } else {
            byte[] all = new byte[headBytes.length + content.length];
            System.arraycopy(headBytes, 0, all, 0, headBytes.length);
            System.arraycopy(content, 0, all, headBytes.length, content.length);
            write(all);
        }
    }

    @Override
    public OutputStream stream(int status, Map<String, String> headers) throws IOException {
        StringBuilder text = startResponse(status, headers);
        if (head.http11()) {
            text.append("Transfer-Encoding: chunked\r\n");
        }
        write(finishHead(text));
        if (method().equals("HEAD")) {
            return OutputStream.nullOutputStream();
        }
        OutputStream sink = new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                write(new byte[] {(byte) b}, 0, 1);
            }

            @Override
            public void write(byte[] data, int offset, int length) throws IOException {
                ServerExchange.this.write(data, offset, length);
            }
        };
        // The buffer holds a whole chunk with its framing.
        SessionOutputBuffer buffer = new SessionOutputBufferImpl(2 * CHUNK_SIZE);
        OutputStream stream = head.http11()
                ? new ChunkedOutputStream(buffer, sink, CHUNK_SIZE)
                : new IdentityOutputStream(buffer, sink);
        streamedBody = Optional.of(stream);
        return stream;
    }

    private StringBuilder startResponse(int status, Map<String, String> headers) {
        // A client that still waits for 100 Continue may or may not send the body, so the connection cannot be reused.
        keepAlive &= !continuePending && body.remaining() <= MAX_DISCARDED_BODY;
        StringBuilder text = beginResponseHead(status, headers);
        append(text, "Date", DATE_FORMAT.format(Instant.now()));
        if (!keepAlive) {
            text.append("Connection: close\r\n");
        }
        headers.forEach((name, value) -> {
            if (!HOP_BY_HOP_HEADERS.contains(name.toLowerCase(Locale.ROOT))) {
                append(text, name, value);
            }
        });
        return text;
    }

    private synchronized StringBuilder beginResponseHead(int status, Map<String, String> headers) {
        if (started) {
            throw new IllegalStateException("the response has already started");
        }
        headers.forEach((name, value) -> {
            if (hasControlCharacter(name) || hasControlCharacter(value)) {
                throw new IllegalArgumentException("a header with a control character: " + name);
            }
        });
        started = true;
        responseListener.answered(this, status, Duration.ofNanos(System.nanoTime() - startNanos));
        return new StringBuilder(256).append(statusLine(status));
    }

    static String statusLine(int status) {
        // Older Docker clients check for this phrase instead of the standard "Switching Protocols".
        String reason = status == 101 ? "UPGRADED" : EnglishReasonPhraseCatalog.INSTANCE.getReason(status, Locale.US);
        return "HTTP/1.1 " + status + " " + Objects.requireNonNullElse(reason, "") + "\r\n";
    }

    private static boolean hasControlCharacter(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isISOControl(text.charAt(i))) {
                return true;
            }
        }
        return false;
    }

    private static void append(StringBuilder text, String name, String value) {
        text.append(name).append(": ").append(value).append("\r\n");
    }

    private static byte[] finishHead(StringBuilder text) {
        return text.append("\r\n").toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    @Override
    public Connection takeOver(int status, Map<String, String> headers) throws IOException {
        if (!body.skip(MAX_DISCARDED_BODY)) {
            throw new IOException("the request's body has not been read");
        }
        StringBuilder text = beginResponseHead(status, headers);
        headers.forEach((name, value) -> append(text, name, value));
        hijacked = true;
        write(finishHead(text));
        return new Connection() {
            @Override
            public int read(byte[] buffer, int offset, int length) throws IOException {
                return input.read(buffer, offset, length);
            }

            @Override
            public void write(byte[] buffer, int offset, int length) throws IOException {
                connection.write(buffer, offset, length);
            }

            @Override
            public void endOutput() throws IOException {
                connection.endOutput();
            }

            @Override
            public void close() throws IOException {
                connection.close();
            }
        };
    }

    @Override
    public boolean abandoned() {
        return broken || body.ended() && input.hasEnded();
    }

    private void write(byte[] data) throws IOException {
        write(data, 0, data.length);
    }

    private void write(byte[] data, int offset, int length) throws IOException {
        try {
            connection.write(data, offset, length);
        } catch (IOException e) {
            broken = true;
            throw e;
        }
    }

    /** Prevents further requests, because the input after a malformed request cannot be trusted. */
    void disableKeepAlive() {
        keepAlive = false;
    }

    boolean broken() {
        return broken;
    }

    boolean started() {
        return started;
    }

    boolean hijacked() {
        return hijacked;
    }

    /**
     * Ends the response.
     *
     * @return whether another request may follow
     */
    boolean end() throws IOException {
        if (hijacked) {
            return false;
        }
        if (!started) {
            throw new IllegalStateException("no response was sent");
        }
        if (streamedBody.isPresent()) {
            streamedBody.get().close();
        }
        return keepAlive && body.skip(MAX_DISCARDED_BODY);
    }
}
