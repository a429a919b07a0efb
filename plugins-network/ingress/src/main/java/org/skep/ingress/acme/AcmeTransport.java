package org.skep.ingress.acme;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URL;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.channels.UnresolvedAddressException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.shredzone.acme4j.Session;
import org.shredzone.acme4j.connector.Connection;
import org.shredzone.acme4j.connector.DefaultConnection;
import org.shredzone.acme4j.connector.HttpConnector;
import org.shredzone.acme4j.connector.NetworkSettings;
import org.shredzone.acme4j.provider.GenericAcmeProvider;
import org.skep.api.swarm.SecretValue;
import org.skep.ingress.certificate.Pem;
import org.skep.ingress.text.Texts;

/**
 * Sends the HTTP requests of acme4j. Adds private root certificates and a timeout for the whole response, and records
 * the status and {@code Retry-After}, which most exceptions of acme4j omit. Not thread-safe.
 */
final class AcmeTransport extends GenericAcmeProvider {

    /** One step of an order has several requests, and a controller's call must end within a minute. */
    private static final Duration TIMEOUT = Duration.ofSeconds(8);

    private final String scheme;
    private final HttpClient client;
    private int lastStatus;
    private String lastRetryAfter = "";

    AcmeTransport(AcmeServer server) throws IOException {
        scheme = URI.create(server.directory()).getScheme();
        HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
        Optional<SecretValue> roots = server.trustedRoots();
        if (roots.isPresent()) {
            builder.sslContext(trusting(roots.get()));
        }
        client = builder.connectTimeout(TIMEOUT).build();
    }

    private static SSLContext trusting(SecretValue roots) throws IOException {
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (X509Certificate root : Pem.certificates(roots.reveal())) {
                store.setCertificateEntry("root" + store.size(), root);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot use the secret of the setting acme-ca-secret: " + e.getMessage(), e);
        }
    }

    /** Ends the client's connections and threads. */
    void close() {
        client.shutdownNow();
    }

    /** Returns the status of the last request's response, or 0 if there was no response. */
    int lastStatus() {
        return lastStatus;
    }

    /** Returns the header {@code Retry-After} of the last request's response, or an empty string. */
    String lastRetryAfter() {
        return lastRetryAfter;
    }

    @Override
    public HttpClient createHttpClient(NetworkSettings settings) {
        return client;
    }

    @Override
    public Connection connect(URI serverUri, NetworkSettings settings, HttpClient httpClient) {
        return new BufferedConnection(createHttpConnector(settings, httpClient));
    }

    /** Reads each response completely, because the timeout of {@link DefaultConnection} ends with the headers. */
    private final class BufferedConnection extends DefaultConnection {

        BufferedConnection(HttpConnector connector) {
            super(connector);
        }

        @Override
        protected void sendRequest(Session session, URL url, Consumer<HttpRequest.Builder> body) throws IOException {
            lastStatus = 0;
            lastRetryAfter = "";
            // A URL in a response must not make the client drop TLS.
            if (!scheme.equals(url.getProtocol())) {
                throw new CaException("the CA sent the invalid URL " + Texts.quote(url.toString()));
            }
            HttpRequest.Builder request = httpConnector.createRequestBuilder(url);
            body.accept(request);
            HttpResponse<InputStream> response = send(request.build());
            lastStatus = response.statusCode();
            lastRetryAfter = response.headers().firstValue("Retry-After").orElse("");
            lastResponse = response;
        }
    }

    private HttpResponse<InputStream> send(HttpRequest request) throws IOException {
        String failure = "cannot reach the CA at " + request.uri().getAuthority() + ": ";
        Future<HttpResponse<InputStream>> response = client.sendAsync(request, head -> bufferedBody());
        try {
            return response.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new IOException(failure + describe(e.getCause()), e);
        } catch (TimeoutException e) {
            throw new IOException(failure + "no response within " + TIMEOUT.toSeconds() + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException(failure + "interrupted");
        } finally {
            response.cancel(true);
        }
    }

    private static BodySubscriber<InputStream> bufferedBody() {
        return BodySubscribers.<byte[], InputStream>mapping(BodySubscribers.ofByteArray(), ByteArrayInputStream::new);
    }

    /** The connection errors of {@link HttpClient} often have no message. */
    private static String describe(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof UnresolvedAddressException) {
                return "the name does not resolve";
            }
        }
        if (failure.getMessage() != null) {
            return failure.getMessage();
        }
        return failure instanceof ConnectException ? "cannot connect" : "the connection failed";
    }
}
