package org.skep.ingress.acme;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.security.KeyPair;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.shredzone.acme4j.Account;
import org.shredzone.acme4j.AccountBuilder;
import org.shredzone.acme4j.Authorization;
import org.shredzone.acme4j.Certificate;
import org.shredzone.acme4j.Login;
import org.shredzone.acme4j.Order;
import org.shredzone.acme4j.OrderBuilder;
import org.shredzone.acme4j.Problem;
import org.shredzone.acme4j.RenewalInfo;
import org.shredzone.acme4j.Session;
import org.shredzone.acme4j.Status;
import org.shredzone.acme4j.challenge.Challenge;
import org.shredzone.acme4j.challenge.Dns01Challenge;
import org.shredzone.acme4j.challenge.Http01Challenge;
import org.shredzone.acme4j.connector.Resource;
import org.shredzone.acme4j.exception.AcmeException;
import org.shredzone.acme4j.exception.AcmeNetworkException;
import org.shredzone.acme4j.exception.AcmeProtocolException;
import org.shredzone.acme4j.exception.AcmeServerException;
import org.skep.ingress.certificate.HostCertificate;
import org.skep.ingress.certificate.Pem;

/**
 * Performs the steps of orders with one host name, using acme4j. No method waits for the CA
 * to make progress.
 */
final class AcmeClient {

    private final AcmeServer server;
    private final KeyPair accountKey;
    private final AcmeTransport transport;
    private final Session session;
    private Optional<Login> login = Optional.empty();

    /** An order, as the CA last reported it. */
    record OrderState(Status status, Order order) {}

    /** The period in which the CA suggests a renewal. */
    record RenewalWindow(Instant start, Instant end, String retryAfter) {}

    @FunctionalInterface
    private interface Step<T> {
        T run() throws AcmeException, IOException;
    }

    AcmeClient(AcmeServer server, AcmeAccount account) throws IOException {
        this.server = server;
        accountKey = account.key().toKeyPair();
        transport = new AcmeTransport(server);
        session = new Session(URI.create(server.directory()), transport);
    }

    void close() {
        transport.close();
    }

    AcmeServer server() {
        return server;
    }

    /**
     * Returns the URL of a new order.
     *
     * @param replaced the certificate that the order renews. An order that names it is exempt from rate limits.
     */
    String createOrder(String host, Optional<HostCertificate> replaced) throws IOException, CertificateException {
        if (replaced.isPresent() && hasRenewalInfo()) {
            X509Certificate leaf = leaf(replaced.get());
            try {
                return run(() -> submit(login().newOrder().domain(host).replaces(leaf)));
            } catch (CaException e) {
                // The CA rejects "replaces" if an earlier order has named the same certificate.
                if (e.temporary()) {
                    throw e;
                }
            }
        }
        return run(() -> submit(login().newOrder().domain(host)));
    }

    private static String submit(OrderBuilder order) throws AcmeException {
        return order.create().getLocation().toString();
    }

    OrderState readOrder(String url) throws IOException {
        return run(() -> {
            Order order = login().bindOrder(URI.create(url).toURL());
            order.fetch();
            return new OrderState(order.getStatus(), order);
        });
    }

    /** Returns the value of the TXT record for the order's DNS-01 challenge. */
    String readDnsValue(OrderState state) throws IOException {
        return run(() -> ((Dns01Challenge) readChallenge(state.order(), Dns01Challenge.TYPE)).getDigest());
    }

    void requestValidation(OrderState state, boolean dns) throws IOException {
        run(() -> {
            Challenge challenge = readChallenge(state.order(), dns ? Dns01Challenge.TYPE : Http01Challenge.TYPE);
            if (challenge.getStatus() == Status.PENDING) {
                challenge.trigger();
            }
            return null;
        });
    }

    /** Returns why an order is invalid. */
    String readFailure(OrderState state) throws IOException {
        Order order = state.order();
        return run(() -> readChallenges(order).stream()
                .flatMap(challenge -> challenge.getError().stream())
                .findFirst()
                .or(order::getError)
                .map(Problem::toString)
                .orElse("the order has the status " + state.status()));
    }

    private static Challenge readChallenge(Order order, String type) throws AcmeException, CaException {
        return readChallenges(order).stream()
                .filter(challenge -> challenge.getType().equals(type))
                .findFirst()
                .orElseThrow(() -> new CaException("the CA offers no " + type.toUpperCase(Locale.ROOT) + " challenge"));
    }

    private static List<Challenge> readChallenges(Order order) throws AcmeException {
        List<Challenge> challenges = new ArrayList<>();
        for (Authorization authorization : order.getAuthorizations()) {
            authorization.fetch();
            challenges.addAll(authorization.getChallenges());
        }
        return challenges;
    }

    void finalizeOrder(OrderState state, KeyPair key) throws IOException {
        run(() -> {
            state.order().execute(key);
            return null;
        });
    }

    /** Returns at least one certificate. */
    List<X509Certificate> download(OrderState state) throws IOException {
        return run(() -> {
            Certificate certificate = state.order().getCertificate();
            certificate.download();
            if (certificate.getCertificateChain().isEmpty()) {
                throw new CaException("the CA sent no certificate");
            }
            return certificate.getCertificateChain();
        });
    }

    /** Returns empty if the CA has no renewal information. */
    Optional<RenewalWindow> readRenewalWindow(HostCertificate certificate) throws IOException, CertificateException {
        if (!hasRenewalInfo()) {
            return Optional.empty();
        }
        X509Certificate leaf = leaf(certificate);
        RenewalWindow window = run(() -> {
            RenewalInfo info = login().bindRenewalInfo(leaf);
            info.fetch();
            Instant start = info.getSuggestedWindowStart();
            return new RenewalWindow(start, info.getSuggestedWindowEnd(), transport.lastRetryAfter());
        });
        return window.end().isAfter(window.start()) ? Optional.of(window) : Optional.empty();
    }

    private boolean hasRenewalInfo() throws IOException {
        return run(() -> session.resourceUrlOptional(Resource.RENEWAL_INFO).isPresent());
    }

    private static X509Certificate leaf(HostCertificate certificate) throws CertificateException {
        return Pem.certificates(certificate.chain()).get(0);
    }

    /** Makes the next step look up the account again. */
    void logOut() {
        login = Optional.empty();
    }

    private Login login() throws AcmeException {
        if (login.isEmpty()) {
            login = Optional.of(register());
        }
        return login.get();
    }

    /** Creates the account, or finds the account that the key already has. */
    private Login register() throws AcmeException {
        AccountBuilder builder = new AccountBuilder().useKeyPair(accountKey).agreeToTermsOfService();
        List<URI> contacts = server.email().isEmpty() ? List.of() : List.of(URI.create("mailto:" + server.email()));
        for (URI contact : contacts) {
            builder.addContact(contact);
        }
        if (!server.eabId().isEmpty() && !server.eabKey().reveal().isEmpty()) {
            builder.withKeyIdentifier(server.eabId(), server.eabKey().reveal()).withMacAlgorithm("HS256");
        }
        Login registered = builder.createLogin(session);
        // The request does not change the contact address of an existing account.
        if (transport.lastStatus() == HttpURLConnection.HTTP_OK && !contacts.isEmpty()) {
            Account.EditableAccount account = registered.getAccount().modify();
            account.getContacts().clear();
            account.getContacts().addAll(contacts);
            account.commit();
        }
        return registered;
    }

    /** Runs calls of acme4j, and converts their exceptions. */
    private <T> T run(Step<T> step) throws IOException {
        try {
            return step.run();
        } catch (AcmeNetworkException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e);
        } catch (AcmeException | AcmeProtocolException | IllegalArgumentException | IllegalStateException e) {
            // acme4j reports malformed responses and invalid settings with unchecked exceptions.
            throw toCaException(e);
        }
    }

    private CaException toCaException(Exception cause) {
        int status = transport.lastStatus();
        if (status < HttpURLConnection.HTTP_MULT_CHOICE) {
            return new CaException("the ACME request failed: " + cause.getMessage());
        }
        String detail = cause instanceof AcmeServerException ? ": " + cause.getMessage() : "";
        return new CaException("the CA responded with status " + status + detail, status, transport.lastRetryAfter());
    }
}
