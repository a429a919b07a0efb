package org.skep.http.server;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.file.IoReasons;
import org.skep.http.AnswerListener;
import org.skep.http.Caller;
import org.skep.http.Connection;
import org.skep.http.HttpHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the requests of one connection in order. */
final class ConnectionHandler {

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionHandler.class);

    /** The time allowed for discarding the rest of a body, and for the client to read the last response. */
    private static final Duration LINGER_TIMEOUT = Duration.ofSeconds(2);

    private final Connection connection;
    private final Caller caller;
    private final HttpHandler handler;
    private final AnswerListener responseListener;
    private final Duration headTimeout;
    private final ConnectionInput input;
    private Thread thread;
    private volatile boolean betweenRequests = true;
    private boolean ended;

    /** @param headTimeout the time allowed for a request head, from its first byte */
    ConnectionHandler(
            Connection connection,
            Caller caller,
            HttpHandler handler,
            AnswerListener responseListener,
            ScheduledExecutorService timer,
            Duration headTimeout) {
        this.connection = connection;
        this.caller = caller;
        this.handler = handler;
        this.responseListener = responseListener;
        this.headTimeout = headTimeout;
        input = new ConnectionInput(connection, timer);
    }

    void run() {
        recordThread();
        try {
            while (serveNext()) {
                // Continue with the next request.
            }
        } catch (IOException e) {
            LOG.debug("A connection of user {} failed: {}", caller.user(), e.toString());
        } finally {
            markEnded();
            close();
        }
    }

    private synchronized void recordThread() {
        thread = Thread.currentThread();
    }

    private synchronized void markEnded() {
        ended = true;
    }

    private boolean serveNext() throws IOException {
        RequestHead head;
        try {
            if (!input.await()) {
                return false;
            }
            betweenRequests = false;
            input.setDeadline(headTimeout);
            head = RequestHead.read(input);
            input.clearDeadline();
        } catch (BadRequestException e) {
            reject(e.status(), e.getMessage());
            return false;
        }
        ServerExchange exchange = new ServerExchange(head, caller, input, connection, responseListener);
        handle(exchange);
        if (exchange.hijacked()) {
            return false;
        }
        input.setDeadline(LINGER_TIMEOUT);
        boolean keepAlive = exchange.end();
        if (!keepAlive) {
            linger();
        }
        input.clearDeadline();
        betweenRequests = true;
        return keepAlive;
    }

    private void handle(ServerExchange exchange) throws IOException {
        try {
            handler.handle(exchange);
            if (!exchange.started()) {
                throw new IllegalStateException(
                        "the handler sent no response to " + exchange.method() + " " + exchange.path());
            }
        } catch (SkepException e) {
            fail(exchange, ErrorResponses.status(e), e.line(), e);
        } catch (BadRequestException e) {
            exchange.disableKeepAlive();
            fail(exchange, e.status(), e.getMessage(), e);
        } catch (IOException e) {
            if (exchange.broken()) {
                throw e;
            }
            fail(exchange, 500, IoReasons.of(e), e);
        } catch (RuntimeException | LinkageError e) {
            LOG.error("{} {} failed", exchange.method(), exchange.path(), e);
            fail(exchange, 500, "internal error: see the daemon's log", e);
        } finally {
            // Clear a late interrupt, so that it does not affect the next request.
            Thread.interrupted();
        }
    }

    /** Sends an error, or aborts the connection if the response has already started. */
    private static void fail(ServerExchange exchange, int status, String message, Throwable cause) throws IOException {
        if (exchange.started()) {
            throw new IOException("the response was aborted: " + message, cause);
        }
        Map<String, String> headers = new HashMap<>(ErrorResponses.HEADERS);
        if (cause instanceof SkepException e && e.code().equals(ErrorCodes.NO_LEADER)) {
            headers.put("Retry-After", "1");
        }
        exchange.answer(status, headers, ErrorResponses.body(message));
    }

    /** Sends an error without a parsed request, and ends the connection. */
    void reject(int status, String message) throws IOException {
        input.setDeadline(LINGER_TIMEOUT);
        byte[] body = ErrorResponses.body(message);
        String head = ServerExchange.statusLine(status) + "Content-Type: application/json\r\n" + "Content-Length: "
                + body.length + "\r\nConnection: close\r\n\r\n";
        byte[] headBytes = head.getBytes(StandardCharsets.US_ASCII);
        connection.write(headBytes, 0, headBytes.length);
        connection.write(body, 0, body.length);
        linger();
    }

    /**
     * Performs a lingering close: ends the output and drains the input. Closing a socket with unread input resets the
     * connection, which can discard the last response.
     */
    private void linger() throws IOException {
        connection.endOutput();
        input.drain();
    }

    /** Returns the time spent waiting for the next request, or zero during a request. */
    Duration idleTime() {
        return betweenRequests ? input.waitTime() : Duration.ZERO;
    }

    /** Closes the connection and interrupts its handler. */
    void stop() {
        close();
        synchronized (this) {
            if (thread != null && !ended) {
                thread.interrupt();
            }
        }
    }

    void close() {
        try {
            connection.close();
        } catch (IOException e) {
            LOG.debug("Cannot close a connection", e);
        }
    }
}
