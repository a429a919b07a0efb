package org.skep.alerts.channel;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;

/**
 * One request on its own connection. The response's body is not read. This class does not use {@code HttpClient},
 * because that client's thread cannot be stopped in Java 17.
 */
final class NotifierRequest implements Callable<NotifierRequest.Response>, AutoCloseable {

    private final HttpURLConnection connection;
    private final byte[] body;
    private volatile boolean closed;

    /** @param retryAfter the value of the header {@code Retry-After}, or an empty string */
    record Response(int status, String retryAfter) {}

    /** @throws IllegalArgumentException if the value of a header is not printable ASCII */
    NotifierRequest(String method, URI url, Map<String, String> headers, String body, Duration timeout)
            throws IOException {
        this.body = body.getBytes(StandardCharsets.UTF_8);
        connection = (HttpURLConnection) URI.create(url.toASCIIString()).toURL().openConnection();
        connection.setRequestMethod(method);
        connection.setInstanceFollowRedirects(false);
        // These timeouts end an abandoned call. They are longer than the caller's timeout, which reports the error.
        connection.setConnectTimeout(Math.toIntExact(2 * timeout.toMillis()));
        connection.setReadTimeout(connection.getConnectTimeout());
        connection.setRequestProperty("User-Agent", "Skep");
        connection.setRequestProperty("Accept", "*/*");
        connection.setRequestProperty("Connection", "close");
        headers.forEach(this::setHeader);
        if (method.equals("POST")) {
            connection.setDoOutput(true);
            connection.setFixedLengthStreamingMode(this.body.length);
        }
    }

    private void setHeader(String name, String value) {
        if (!value.matches("\\p{Print}*")) {
            throw new IllegalArgumentException("the header " + name + " is not printable ASCII");
        }
        connection.setRequestProperty(name, value);
    }

    @Override
    public Response call() throws IOException {
        try {
            connection.connect();
            if (closed) {
                throw new InterruptedIOException("the call was abandoned");
            }
            if (connection.getDoOutput()) {
                try (OutputStream out = connection.getOutputStream()) {
                    out.write(body);
                }
            }
            int status = connection.getResponseCode();
            if (status < 0) {
                throw new IOException("the response has no status line");
            }
            return new Response(status, Objects.requireNonNullElse(connection.getHeaderField("Retry-After"), ""));
        } finally {
            close();
        }
    }

    /** Ends a call that waits for its response. May be called from any thread. */
    @Override
    public synchronized void close() {
        closed = true;
        connection.disconnect();
    }
}
