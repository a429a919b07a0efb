package org.skep.alerts.channel;

import java.net.ConnectException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;
import org.osgi.service.component.annotations.Component;
import org.skep.api.SkepException;
import org.skep.api.alert.Delivery;
import org.skep.api.swarm.SecretValue;

/** Sends requests to secret URLs. No result or error contains any part of a URL. Thread-safe. */
@Component(service = HttpSender.class)
public final class HttpSender {

    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final int GONE = 410;
    private static final int TOO_MANY_REQUESTS = 429;
    private static final int MAX_PORT = 65_535;

    /** The statuses that refer to the content of a request, so that the same request cannot succeed later. */
    private static final Set<Integer> REJECTED = Set.of(400, 413, 415, 422, 431, 451);

    /** Keeps the other queued messages from a receiver that limits the rate without {@code Retry-After}. */
    private static final Duration RATE_LIMIT_PAUSE = Duration.ofSeconds(10);

    private final Duration timeout;

    public HttpSender() {
        this(TIMEOUT);
    }

    HttpSender(Duration timeout) {
        this.timeout = timeout;
    }

    /** @throws SkepException {@code INVALID_ARGUMENT} unless the text is an HTTP or HTTPS URL */
    public static URI parseUrl(SecretValue url) {
        URI uri;
        try {
            uri = new URI(url.reveal());
        } catch (URISyntaxException e) {
            // The exception's message contains the URL, so the exception is not kept as the cause.
            throw invalidUrl("the syntax is invalid");
        }
        if (!"http".equalsIgnoreCase(uri.getScheme()) && !"https".equalsIgnoreCase(uri.getScheme())) {
            throw invalidUrl("the scheme is not http or https");
        }
        if (uri.getHost() == null || uri.getPort() > MAX_PORT) {
            throw invalidUrl("the host name or the port is invalid");
        }
        if (uri.getRawUserInfo() != null) {
            throw invalidUrl("a user name or password before the host name is not supported");
        }
        return uri;
    }

    private static SkepException invalidUrl(String reason) {
        return SkepException.user("INVALID_ARGUMENT", "invalid URL: " + reason, "use the form https://HOST/PATH");
    }

    public Delivery get(SecretValue url) throws InterruptedException {
        return send("GET", url, Map.of(), "");
    }

    Delivery post(SecretValue url, Map<String, String> headers, String body) throws InterruptedException {
        return send("POST", url, headers, body);
    }

    private Delivery send(String method, SecretValue url, Map<String, String> headers, String body)
            throws InterruptedException {
        HttpRequest request = request(method, parseUrl(url), headers, body);
        HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        try {
            // One timeout covers the name lookup, the handshake and the response. The response's body is not read.
            return result(client.sendAsync(request, BodyHandlers.ofInputStream())
                    .get(timeout.toNanos(), TimeUnit.NANOSECONDS));
        } catch (ExecutionException e) {
            return new Delivery.Failed(describe(e.getCause()), Duration.ZERO);
        } catch (TimeoutException e) {
            String reason = "the receiver did not respond within " + timeout.toSeconds() + " s";
            return new Delivery.Failed(reason, Duration.ZERO);
        } finally {
            client.shutdownNow();
        }
    }

    /** @throws IllegalArgumentException if the value of a header is not printable ASCII */
    private static HttpRequest request(String method, URI url, Map<String, String> headers, String body) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(url).header("User-Agent", "Skep").header("Accept", "*/*");
        headers.forEach((name, value) -> {
            // The client's own error would contain the value, which may be a secret.
            if (!value.matches("\\p{Print}*")) {
                throw new IllegalArgumentException("the header " + name + " is not printable ASCII");
            }
            request.setHeader(name, value);
        });
        return (method.equals("POST") ? request.POST(BodyPublishers.ofString(body)) : request).build();
    }

    private static Delivery result(HttpResponse<?> response) {
        int status = response.statusCode();
        if (status / 100 == 2) {
            return new Delivery.Sent();
        }
        String reason = "the receiver responded with HTTP status " + status;
        if (status == GONE) {
            return new Delivery.Gone(reason);
        }
        if (REJECTED.contains(status)) {
            return new Delivery.Rejected(reason);
        }
        Duration retryAfter =
                parseRetryAfter(response.headers().firstValue("Retry-After").orElse(""), Instant.now());
        return new Delivery.Failed(
                reason, status == TOO_MANY_REQUESTS && retryAfter.isZero() ? RATE_LIMIT_PAUSE : retryAfter);
    }

    /** Parses a number of seconds or a date. Returns zero for an invalid value. */
    static Duration parseRetryAfter(String value, Instant now) {
        if (value.matches("\\d{1,18}")) {
            return Duration.ofSeconds(Long.parseLong(value));
        }
        try {
            Instant time = DateTimeFormatter.RFC_1123_DATE_TIME.parse(value, Instant::from);
            return time.isAfter(now) ? Duration.between(now, time) : Duration.ZERO;
        } catch (DateTimeParseException e) {
            return Duration.ZERO;
        }
    }

    /** Does not use the exception's message, which may contain the host name or text from the receiver. */
    private static String describe(Throwable failure) {
        return switch (failure) {
            case ConnectException e
            when e.getCause() instanceof UnresolvedAddressException -> "cannot resolve the receiver's host name";
            case ConnectException _ -> "cannot connect to the receiver";
            case SSLException _ -> "the TLS connection failed; check the receiver's certificate";
            default -> "the connection ended without a valid response";
        };
    }
}
