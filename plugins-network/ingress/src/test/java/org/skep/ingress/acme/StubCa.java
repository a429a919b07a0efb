package org.skep.ingress.acme;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequest;
import org.skep.ingress.certificate.InternalAuthority;
import org.skep.ingress.certificate.Pem;
import org.skep.testkit.TestSwarm;

/**
 * An ACME server on loopback with one order at a time, for rate limits and renewal information, which Debian's Pebble
 * lacks. The server does not check signatures; the integration test does that with Pebble.
 */
final class StubCa implements AutoCloseable {

    static final String HOST = "shop.example.com";
    static final Duration LIFETIME = Duration.ofHours(23);

    private static final ObjectMapper JSON = new ObjectMapper();

    /** The payloads of the requests for new orders. */
    final List<JsonNode> orders = new CopyOnWriteArrayList<>();

    volatile boolean down;
    volatile boolean rateLimited;
    volatile boolean validationFails;
    volatile Optional<Instant> suggestedRenewal = Optional.empty();

    private final TestSwarm swarm;
    private final InternalAuthority authority;
    private final HttpServer server;
    private final AtomicBoolean nonceRejected = new AtomicBoolean();
    private volatile String status = "pending";
    private volatile String chain = "";

    StubCa(TestSwarm swarm) {
        this.swarm = swarm;
        authority = InternalAuthority.create(swarm.now());
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.createContext("/", this::handle);
        server.start();
    }

    String url(String path) {
        return "http://localhost:" + server.getAddress().getPort() + "/" + path;
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            JsonNode envelope = JSON.readTree(exchange.getRequestBody().readAllBytes());
            JsonNode payload = JSON.readTree(decode(envelope.path("payload")));
            exchange.getResponseHeaders().set("Replay-Nonce", "nonce");
            exchange.getResponseHeaders().set("Location", url("order"));
            // The client must not reuse a connection that the server closes at the same time.
            exchange.getResponseHeaders().set("Connection", "close");
            if (down) {
                respond(exchange, 503, problem("serverInternal", "down for maintenance"));
            } else if (exchange.getRequestMethod().equals("POST") && !nonceRejected.getAndSet(true)) {
                respond(exchange, 400, problem("badNonce", "the nonce has expired"));
            } else {
                route(exchange, exchange.getRequestURI().getPath().split("/")[1], payload);
            }
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    private void route(HttpExchange exchange, String resource, JsonNode payload)
            throws IOException, GeneralSecurityException {
        switch (resource) {
            case "directory" -> respond(exchange, 200, directory());
            case "nonce" -> exchange.sendResponseHeaders(200, -1);
            case "account" -> respond(exchange, 201, Map.of());
            case "new-order" -> createOrder(exchange, payload);
            case "order" -> respond(exchange, 200, order());
            case "authorization" -> respond(exchange, 200, Map.of("challenges", List.of(challenge())));
            case "challenge" -> {
                status = validationFails ? "invalid" : "ready";
                respond(exchange, 200, challenge());
            }
            case "finalize" -> {
                PublicKey key = new JcaPKCS10CertificationRequest(decode(payload.path("csr"))).getPublicKey();
                Instant now = swarm.now();
                chain = Pem.encode(List.of(authority.certify(HOST, key, now, now.plus(LIFETIME))));
                status = "valid";
                suggestedRenewal = Optional.empty();
                respond(exchange, 200, order());
            }
            case "certificate" -> send(exchange, 200, "application/pem-certificate-chain", chain);
            default -> respondWithRenewalInfo(exchange);
        }
    }

    private Map<String, String> directory() {
        return Map.of(
                "newNonce", url("nonce"),
                "newAccount", url("account"),
                "newOrder", url("new-order"),
                "renewalInfo", url("renewal-info"));
    }

    private void createOrder(HttpExchange exchange, JsonNode payload) throws IOException {
        orders.add(payload);
        if (rateLimited) {
            exchange.getResponseHeaders().set("Retry-After", "7200");
            respond(exchange, 429, problem("rateLimited", "too many certificates"));
        } else {
            status = "pending";
            respond(exchange, 201, order());
        }
    }

    private Map<String, Object> order() {
        return Map.of(
                "status", status,
                "identifiers", List.of(Map.of("type", "dns", "value", HOST)),
                "authorizations", List.of(url("authorization")),
                "finalize", url("finalize"),
                "certificate", url("certificate"));
    }

    private Map<String, Object> challenge() {
        Map<String, Object> challenge = new HashMap<>();
        challenge.put("type", "http-01");
        challenge.put("url", url("challenge"));
        challenge.put("status", status);
        if (status.equals("invalid")) {
            challenge.put("error", problem("connection", "connection refused"));
        }
        return challenge;
    }

    private static Map<String, String> problem(String type, String detail) {
        return Map.of("type", "urn:ietf:params:acme:error:" + type, "detail", detail);
    }

    private void respondWithRenewalInfo(HttpExchange exchange) throws IOException {
        if (suggestedRenewal.isEmpty()) {
            respond(exchange, 404, problem("malformed", "no such certificate"));
            return;
        }
        Instant start = suggestedRenewal.get();
        Instant end = start.plusSeconds(60);
        respond(exchange, 200, Map.of("suggestedWindow", Map.of("start", start.toString(), "end", end.toString())));
    }

    private static byte[] decode(JsonNode text) {
        return Base64.getUrlDecoder().decode(text.asText());
    }

    private static void respond(HttpExchange exchange, int code, Map<String, ?> body) throws IOException {
        String type = code < 400 ? "application/json" : "application/problem+json";
        send(exchange, code, type, JSON.writeValueAsString(body));
    }

    private static void send(HttpExchange exchange, int code, String type, String body) throws IOException {
        exchange.getResponseHeaders().set("Content-Type", type);
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(code, bytes.length);
        exchange.getResponseBody().write(bytes);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
