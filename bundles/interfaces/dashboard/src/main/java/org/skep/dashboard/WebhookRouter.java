package org.skep.dashboard;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.api.webhook.WebhookHandler;
import org.skep.http.Exchange;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes requests for {@code /hooks/NAME/PATH} to the handlers of plug-ins. */
final class WebhookRouter {

    static final String PREFIX = "/hooks/";

    private static final Logger LOG = LoggerFactory.getLogger(WebhookRouter.class);

    /** The largest payload that GitHub sends. */
    private static final long MAX_BODY_BYTES = 25 << 20;

    private WebhookRouter() {}

    static void handle(Exchange exchange, List<WebhookHandler> handlers) throws IOException {
        WebhookHandler.Response response = respond(exchange, handlers);
        Map<String, String> headers = new HashMap<>(DashboardHandler.SECURITY_HEADERS);
        headers.put("Content-Type", "text/plain; charset=utf-8");
        headers.put("Allow", "POST");
        exchange.answer(response.status(), headers, (response.text() + "\n").getBytes(StandardCharsets.UTF_8));
    }

    private static WebhookHandler.Response respond(Exchange exchange, List<WebhookHandler> handlers)
            throws IOException {
        String[] segments = exchange.path().substring(PREFIX.length()).split("/", 2);
        Optional<WebhookHandler> handler = handlers.stream()
                .filter(candidate -> candidate.name().equals(segments[0]))
                .findFirst();
        if (handler.isEmpty()) {
            return new WebhookHandler.Response(404, "no such webhook");
        }
        if (!exchange.method().equals("POST")) {
            return new WebhookHandler.Response(405, "a webhook requires POST");
        }
        Map<String, String> headers = new HashMap<>();
        exchange.headers()
                .forEach(header -> headers.putIfAbsent(header.getKey().toLowerCase(Locale.ROOT), header.getValue()));
        LimitedBody body = new LimitedBody(exchange.body());
        try {
            return handler.get()
                    .handle(new WebhookHandler.Request(segments.length > 1 ? segments[1] : "", headers, body));
        } catch (IOException e) {
            if (body.remaining >= 0) {
                throw e;
            }
            return new WebhookHandler.Response(413, e.getMessage());
        } catch (SkepException e) {
            // The client is unknown, so the cause stays in the log.
            LOG.warn("Webhook {} failed: {}", segments[0], e.line());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return new WebhookHandler.Response(503, "the request was not recorded; try again");
    }

    private static final class LimitedBody extends InputStream {
        private final InputStream in;
        private long remaining = MAX_BODY_BYTES;

        LimitedBody(InputStream in) {
            this.in = in;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            int count = in.read(buffer, offset, length);
            remaining -= Math.max(0, count);
            if (remaining < 0) {
                throw new IOException("the body is larger than " + (MAX_BODY_BYTES >> 20) + " MiB");
            }
            return count;
        }
    }
}
