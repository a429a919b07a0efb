package org.skep.http.client;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.skep.api.node.EngineAddress;
import org.skep.http.SocketConnection;

/** Sends single requests to a Docker Engine, and reads each response completely. */
public record EngineCall(EngineAddress address, Duration timeout) {
    private static final int MAX_BODY_BYTES = 32 << 20;
    private static final List<Map.Entry<String, String>> HEADERS =
            List.of(Map.entry("Connection", "close"), Map.entry("Content-Type", "application/json"));

    /** The status and the body of a response. */
    public static final class Response {
        private final int status;
        private final byte[] body;

        public Response(int status, byte[] body) {
            this.status = status;
            this.body = body.clone();
        }

        public int status() {
            return status;
        }

        public boolean isSuccess() {
            return status / 100 == 2;
        }

        public byte[] body() {
            return body.clone();
        }

        public String text() {
            return new String(body, StandardCharsets.UTF_8).strip();
        }
    }

    /** @throws org.skep.api.SkepException if the engine does not respond within the timeout */
    public Response send(String method, String target, byte[] body) throws InterruptedException {
        CompletableFuture<Void> finished = new CompletableFuture<>();
        try (HttpCall call = new HttpCall(new SocketConnection(address.connect()), () -> {})) {
            // A blocking channel has no read timeout. Closing the channel ends the read.
            CompletableFuture<Void> _ = finished.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                    .exceptionally(timedOut -> abort(call));
            call.send(method, target, HEADERS, body);
            AnswerHead head = call.head();
            byte[] content = call.body(head).readNBytes(MAX_BODY_BYTES + 1);
            if (content.length > MAX_BODY_BYTES) {
                throw new IOException("the response is too large");
            }
            return new Response(head.status(), content);
        } catch (IOException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            throw address.unavailable(finished.isDone() ? "the request timed out" : String.valueOf(e.getMessage()), e);
        } finally {
            finished.complete(null);
        }
    }

    private static Void abort(HttpCall call) {
        try {
            call.close();
        } catch (IOException e) {
            // The channel counts as closed even if closing fails.
        }
        return null;
    }
}
