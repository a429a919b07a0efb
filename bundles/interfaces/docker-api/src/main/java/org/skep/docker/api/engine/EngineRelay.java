package org.skep.docker.api.engine;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.UnaryOperator;
import org.skep.api.util.RequestMemory;
import org.skep.docker.api.http.DisconnectWatcher;
import org.skep.http.Connection;
import org.skep.http.Exchange;
import org.skep.http.client.AnswerHead;
import org.skep.http.client.HttpCall;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams one request to the engine and its response to the client. Holds at most one buffer per direction, however
 * slow the receiver is.
 */
final class EngineRelay implements Closeable {

    private static final Logger LOG = LoggerFactory.getLogger(EngineRelay.class);

    private static final int BUFFER_SIZE = 64 * 1024;

    /** Bodies up to this size are buffered. Larger bodies are streamed. */
    private static final int MAX_BUFFERED_BODY = 64 * 1024;

    private static final String CONNECTION = "connection";
    private static final String UPGRADE = "upgrade";

    /** Hop-by-hop headers, and headers that the proxy sets itself. */
    private static final Set<String> DROPPED_HEADERS = Set.of(
            CONNECTION,
            "keep-alive",
            "proxy-connection",
            "transfer-encoding",
            "content-length",
            "te",
            "trailer",
            UPGRADE,
            "host",
            "expect",
            "authorization",
            "api-version",
            "server",
            "date");

    private final Exchange exchange;
    private final EngineRequest request;
    private final HttpCall engineCall;
    private final DisconnectWatcher disconnectWatcher;
    private byte[] sentBody = {};
    private Optional<Future<?>> upload = Optional.empty();

    EngineRelay(Exchange exchange, EngineRequest request, HttpCall engineCall, DisconnectWatcher disconnectWatcher) {
        this.exchange = exchange;
        this.request = request;
        this.engineCall = engineCall;
        this.disconnectWatcher = disconnectWatcher;
    }

    /**
     * Sends the request and waits for the response headers.
     *
     * @param rewriteBody rewrites the request body; not applied to streamed bodies
     */
    AnswerHead sendRequest(String target, UnaryOperator<byte[]> rewriteBody) throws IOException {
        long bodyLength = requestBodyLength();
        if (bodyLength < 0 || bodyLength > MAX_BUFFERED_BODY) {
            InputStream body = exchange.body();
            engineCall.begin(request.method(), target, headers(), bodyLength);
            upload = Optional.of(disconnectWatcher.runAsync(() -> upload(body)));
        } else {
            sentBody = rewriteBody.apply(exchange.body().readNBytes((int) bodyLength));
            engineCall.send(request.method(), target, headers(), sentBody);
        }
        return engineCall.head();
    }

    /** Returns the body that was sent, or an empty array if the body was streamed. */
    byte[] sentBody() {
        return sentBody;
    }

    /** Returns the length of the request body, or -1 if the body is chunked. */
    private long requestBodyLength() {
        return exchange.header("Transfer-Encoding").isPresent()
                ? -1
                : exchange.header("Content-Length").map(Long::parseLong).orElse(0L);
    }

    private List<Map.Entry<String, String>> headers() {
        List<Map.Entry<String, String>> headers = new ArrayList<>();
        exchange.headers().stream()
                .filter(header -> !DROPPED_HEADERS.contains(header.getKey().toLowerCase(Locale.ROOT)))
                .forEach(headers::add);
        // Allow an upgrade only for requests that hijack the connection, such as attach and exec start, because traffic
        // on an upgraded connection bypasses authorization.
        Optional<String> upgrade = exchange.header(UPGRADE).filter(protocol -> request.hijacksConnection());
        headers.add(Map.entry("Connection", upgrade.isPresent() ? "Upgrade" : "close"));
        upgrade.ifPresent(protocol -> headers.add(Map.entry("Upgrade", protocol)));
        return headers;
    }

    private void upload(InputStream body) {
        byte[] buffer = new byte[BUFFER_SIZE];
        try {
            for (int count = read(body, buffer); count >= 0; count = read(body, buffer)) {
                engineCall.write(buffer, count);
            }
            engineCall.end();
        } catch (IOException e) {
            LOG.debug("The engine stopped reading a request body; its response gives the reason", e);
        }
    }

    private int read(InputStream body, byte[] buffer) throws IOException {
        try {
            return body.read(buffer);
        } catch (IOException e) {
            EngineConnections.closeQuietly(engineCall);
            throw e;
        }
    }

    /** Relays the response with a rewritten body. */
    void relayResponse(AnswerHead responseHead, UnaryOperator<byte[]> rewriteBody) throws IOException {
        exchange.answer(
                responseHead.status(),
                headers(responseHead),
                rewriteBody.apply(RequestMemory.current().read(engineCall.body(responseHead), Integer.MAX_VALUE)));
    }

    private static Map<String, String> headers(AnswerHead responseHead) {
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        headers.putAll(responseHead.headers());
        DROPPED_HEADERS.forEach(headers::remove);
        return headers;
    }

    /** Relays the response unchanged. */
    void relayResponse(AnswerHead responseHead) throws IOException {
        boolean hijacked = responseHead.status() == AnswerHead.SWITCHING
                || request.hijacksConnection()
                        && !responseHead.chunked()
                        && responseHead.length() < 0
                        && responseHead.status() < 300;
        Map<String, String> headers = headers(responseHead);
        if (hijacked) {
            responseHead.header(UPGRADE).ifPresent(protocol -> {
                headers.put("Connection", "Upgrade");
                headers.put("Upgrade", protocol);
            });
            relayHijacked(exchange.takeOver(responseHead.status(), headers), engineCall.body(responseHead));
        } else if (request.method().equals("HEAD")) {
            exchange.answer(responseHead.status(), headers, new byte[0]);
        } else if (!responseHead.chunked()
                && responseHead.length() >= 0
                && responseHead.length() <= MAX_BUFFERED_BODY) {
            exchange.answer(responseHead.status(), headers, readBody(responseHead));
        } else {
            stream(responseHead, headers);
        }
    }

    private byte[] readBody(AnswerHead responseHead) throws IOException {
        return engineCall.body(responseHead).readNBytes((int) responseHead.length());
    }

    private void stream(AnswerHead responseHead, Map<String, String> headers) throws IOException {
        InputStream body = engineCall.body(responseHead);
        try {
            // Watch for a client disconnect. A stream can be idle for days, so waiting for a write to fail would detect
            // the disconnect too late.
            disconnectWatcher.runUntilDisconnect(
                    exchange, () -> copy(body, exchange.stream(responseHead.status(), headers)));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Closes the output only on success, because closing marks the response as complete. */
    private static void copy(InputStream body, OutputStream out) throws IOException {
        byte[] buffer = new byte[BUFFER_SIZE];
        for (int count = body.read(buffer); count >= 0; count = body.read(buffer)) {
            out.write(buffer, 0, count);
            out.flush();
        }
        out.close();
    }

    /** Copies both directions of a hijacked connection until each reaches its end. */
    private void relayHijacked(Connection client, InputStream engineOutput) throws IOException {
        try (client) {
            Future<?> input = disconnectWatcher.runAsync(() -> relayInput(client));
            byte[] buffer = new byte[BUFFER_SIZE];
            for (int count = engineOutput.read(buffer); count >= 0; count = engineOutput.read(buffer)) {
                client.write(buffer, 0, count);
            }
            HijackedConnections.endOutput(client, input);
        }
    }

    private void relayInput(Connection client) {
        byte[] buffer = new byte[BUFFER_SIZE];
        boolean engineReading = true;
        try {
            for (int count = client.read(buffer, 0, BUFFER_SIZE);
                    count >= 0;
                    count = client.read(buffer, 0, BUFFER_SIZE)) {
                engineReading = engineReading && tryWrite(buffer, count);
            }
            engineCall.endOutput();
        } catch (IOException e) {
            LOG.debug("The client or the engine disconnected", e);
            EngineConnections.closeQuietly(engineCall);
        }
    }

    private boolean tryWrite(byte[] buffer, int count) {
        try {
            engineCall.write(buffer, count);
            return true;
        } catch (IOException e) {
            LOG.debug("The engine stopped reading the client's input", e);
            return false;
        }
    }

    /** Closes the engine connection, and waits until the upload has stopped reading the request body. */
    @Override
    public void close() throws IOException {
        engineCall.close();
        if (upload.isEmpty()) {
            return;
        }
        try {
            upload.get().get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | CancellationException e) {
            LOG.debug("Uploading a request body failed", e);
        }
    }
}
