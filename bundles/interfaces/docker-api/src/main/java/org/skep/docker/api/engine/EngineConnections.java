package org.skep.docker.api.engine;

import java.io.Closeable;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.skep.api.SkepException;
import org.skep.api.node.EngineAddress;
import org.skep.docker.api.http.EngineResponse;
import org.skep.http.Connection;
import org.skep.http.SocketConnection;
import org.skep.http.client.AnswerHead;
import org.skep.http.client.HttpCall;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens connections to the Docker Engine and tracks them, so that {@link #close} can close all open connections. */
final class EngineConnections {

    private static final Logger LOG = LoggerFactory.getLogger(EngineConnections.class);

    /** The timeout for GET requests, to which the engine responds quickly. */
    private static final int GET_TIMEOUT_SECONDS = 10;

    /** The timeout for all other requests. It is long because removing a volume deletes all of the volume's files. */
    private static final int MUTATION_TIMEOUT_SECONDS = 3600;

    private final EngineAddress address;
    private final Set<Connection> open = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    EngineConnections(EngineAddress address) {
        this.address = address;
    }

    EngineAddress address() {
        return address;
    }

    /** @throws SkepException if the engine is unreachable */
    HttpCall open() {
        Connection connection;
        try {
            connection = new SocketConnection(address.connect());
        } catch (IOException e) {
            throw unavailable(e);
        }
        open.add(connection);
        if (closed) {
            closeQuietly(connection);
        }
        return new HttpCall(connection, () -> open.remove(connection));
    }

    SkepException unavailable(IOException e) {
        return unavailable(e.getMessage() == null ? "it closed the connection" : e.getMessage(), e);
    }

    /** Returns a resource error, which clients receive as a 503 and may retry. */
    SkepException unavailable(String reason, IOException cause) {
        SkepException e = address.unavailable(reason, cause);
        return SkepException.resource(e.code(), e.getMessage(), e.hint(), cause);
    }

    /**
     * Sends a request with a small body.
     *
     * @param body JSON, or empty
     * @throws SkepException if the engine is unreachable or does not respond in time
     */
    EngineResponse request(String method, String target, byte[] body) {
        HttpCall call = open();
        CompletableFuture<Void> responded = new CompletableFuture<>();
        int timeoutSeconds = method.equals("GET") ? GET_TIMEOUT_SECONDS : MUTATION_TIMEOUT_SECONDS;
        responded.orTimeout(timeoutSeconds, TimeUnit.SECONDS).exceptionally(timeout -> {
            closeQuietly(call);
            return null;
        });
        try {
            call.send(method, target, List.of(Map.entry("Connection", "close"), jsonContentType()), body);
            AnswerHead head = call.head();
            return new EngineResponse(head.status(), head.headers(), new ClosingBody(call.body(head), call));
        } catch (IOException e) {
            closeQuietly(call);
            throw responded.isDone()
                    ? unavailable("no response within " + timeoutSeconds + " seconds", e)
                    : unavailable(e);
        } finally {
            responded.complete(null);
        }
    }

    private static Map.Entry<String, String> jsonContentType() {
        return Map.entry("Content-Type", "application/json");
    }

    void close() {
        closed = true;
        open.forEach(EngineConnections::closeQuietly);
    }

    static void closeQuietly(Closeable connection) {
        try {
            connection.close();
        } catch (IOException e) {
            LOG.debug("Cannot close a connection to the engine", e);
        }
    }

    /** A response body. Closing the body also closes the connection. */
    private static final class ClosingBody extends FilterInputStream {
        private final HttpCall call;

        ClosingBody(InputStream body, HttpCall call) {
            super(body);
            this.call = call;
        }

        @Override
        public void close() throws IOException {
            call.close();
        }
    }
}
