package org.skep.ingress.acme;

import java.io.IOException;
import java.net.UnknownHostException;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.file.IoReasons;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.RestoreMode;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.Topic;
import org.skep.api.swarm.WorkQueue;
import org.skep.ingress.certificate.CertificateInfo;
import org.skep.ingress.certificate.CertificateStatus;
import org.skep.ingress.certificate.HostCertificate;
import org.skep.ingress.certificate.StoredKey;
import org.skep.ingress.dns.DnsChallenges;
import org.skep.ingress.route.DnsSettings;
import org.skep.ingress.route.IngressSettings;
import org.skep.ingress.route.Tls;
import org.skep.ingress.text.Texts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Orders and renews certificates. Each call performs one step for one host name, so that calls stay short and an order
 * that waits for the CA does not delay other orders.
 */
@Component(service = Controller.class)
public final class AcmeController implements Controller {

    private static final Logger LOG = LoggerFactory.getLogger(AcmeController.class);

    private static final int MAX_ACTIVE_ORDERS = 10;

    /** Delays do not follow changes of the system clock, so the controller reads the clock at least this often. */
    private static final Duration MAX_DELAY = Duration.ofHours(1);

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration ORDER_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration DNS_RETRY_DELAY = Duration.ofMinutes(1);
    private static final Duration MAX_RETRY_AFTER = Duration.ofDays(7);

    /** The order starts after this time even if the probe fails, because NAT may hide the host from the leader. */
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(30);

    /** Prevents a loop of renewals if the CA suggests a time in the past for each new certificate. */
    private static final Duration MIN_RENEWAL_INTERVAL = Duration.ofHours(1);

    private static final Duration INFO_INTERVAL = Duration.ofHours(12);
    private static final Duration MIN_INFO_INTERVAL = Duration.ofHours(1);

    /** If the CA is down or limits the rate, the other host names wait this long before they start an order. */
    private static final Duration ORDER_PAUSE = Duration.ofMinutes(1);

    private final ChallengeProbe probe;
    private final DnsChallenges dns;
    private final Map<String, Instant> nextPolls = new HashMap<>();
    private final Map<String, Instant> probeDeadlines = new HashMap<>();
    private final WorkQueue queue = new WorkQueue(CertificateInfo::changed);

    /** The host names that have an open order. */
    private final Set<String> ordering = new TreeSet<>();

    private volatile Optional<AcmeClient> client = Optional.empty();
    private Instant ordersPausedUntil = Instant.EPOCH;

    @Activate
    public AcmeController(@Reference DnsChallenges dns) {
        this(new HttpChallengeProbe(), dns);
    }

    AcmeController(ChallengeProbe probe, DnsChallenges dns) {
        this.dns = dns;
        this.probe = probe;
    }

    @Deactivate
    void deactivate() {
        client.ifPresent(AcmeClient::close);
    }

    @Override
    public String name() {
        return "acme";
    }

    @Override
    public Set<RestoreMode> pausedIn() {
        return Set.of(RestoreMode.REHEARSAL);
    }

    @Override
    public Set<Topic> topics() {
        return Set.of(Topic.RESOURCES);
    }

    @Override
    public void start() {
        nextPolls.clear();
        probeDeadlines.clear();
        client.ifPresent(AcmeClient::close);
        client = Optional.empty();
    }

    @Override
    public Optional<Duration> reconcile(Swarm swarm) throws InterruptedException {
        SwarmView view = swarm.localView();
        Instant now = swarm.now();

        nextPolls.values().removeIf(time -> time.isBefore(now.minus(MAX_DELAY)));
        probeDeadlines.values().removeIf(time -> time.isBefore(now.minus(MAX_DELAY)));
        List<CertificateInfo> due = new ArrayList<>();
        Optional<Duration> untilDue = queue.process(view, now, host -> {
            Optional<CertificateInfo> info = find(view, host);
            ordering.remove(host);
            info.filter(found -> found.status().order().isPresent()).ifPresent(found -> ordering.add(host));
            info.filter(found -> !dueAt(found).isAfter(now)).ifPresent(due::add);
            return info.map(this::dueAt);
        });
        if (due.isEmpty()) {
            return untilDue.map(delay -> delay.compareTo(MAX_DELAY) < 0 ? delay : MAX_DELAY);
        }
        Optional<AcmeAccount> account = AcmeAccount.of(view);
        if (account.isEmpty()) {
            AcmeAccount created = AcmeAccount.create();
            swarm.update(tx -> tx.put(AcmeAccount.TYPE, AcmeAccount.NAME, created));
            return Optional.empty();
        }
        List<CertificateInfo> active = ordering.stream()
                .flatMap(host -> find(view, host).stream())
                .filter(info -> !info.nextAttempt().isAfter(now))
                .toList();
        // Open orders come first, so that many new host names cannot make the orders time out.
        boolean startsOrders = active.size() < MAX_ACTIVE_ORDERS
                && active.stream().allMatch(info -> dueAt(info).isAfter(now));
        CertificateInfo next = Collections.min(startsOrders ? due : active, Comparator.comparing(this::dueAt));
        Duration delay = Duration.between(now, dueAt(next));
        if (delay.compareTo(Duration.ZERO) > 0) {
            return Optional.of(delay.compareTo(MAX_DELAY) < 0 ? delay : MAX_DELAY);
        }
        if (attemptAt(next).isAfter(now)) {
            checkRenewalInfo(swarm, view, account.get(), next);
        } else {
            attempt(swarm, view, account.get(), next);
        }
        return Optional.of(Duration.ZERO);
    }

    private static Optional<CertificateInfo> find(SwarmView view, String host) {
        return CertificateInfo.find(view, host).filter(info -> info.mode() == Tls.Mode.ACME);
    }

    private Instant attemptAt(CertificateInfo info) {
        boolean exempt = info.status().order().isPresent() || info.status().renewRequested();
        return exempt ? info.nextAttempt() : later(info.nextAttempt(), ordersPausedUntil);
    }

    private Instant dueAt(CertificateInfo info) {
        Instant due = attemptAt(info);
        if (info.fromIssuer().isPresent()) {
            due = earlier(due, info.status().nextInfoCheck());
        }
        return later(due, nextPolls.getOrDefault(info.host(), Instant.EPOCH));
    }

    private void attempt(Swarm swarm, SwarmView view, AcmeAccount account, CertificateInfo info)
            throws InterruptedException {
        try {
            Optional<CertificateStatus.Order> order = info.status().order();
            if (order.isPresent()) {
                continueOrder(swarm, client(view, account), info, order.get());
            } else if (isReachable(swarm, view, account, info)) {
                String url = client(view, account).createOrder(info.host(), info.fromIssuer());
                CertificateStatus.Order created =
                        new CertificateStatus.Order(url, StoredKey.generate(), swarm.now(), false);
                updateStatus(swarm, info, status -> status.withOrder(created));
            }
        } catch (CaException e) {
            Optional<Instant> retryAfter = RetryAfter.parse(e.retryAfter(), swarm.now(), MAX_RETRY_AFTER);
            recordFailure(swarm, info, e, retryAfter.orElse(Instant.EPOCH), e.temporary());
        } catch (IOException e) {
            recordFailure(swarm, info, e, Instant.EPOCH, true);
        } catch (GeneralSecurityException e) {
            recordFailure(swarm, info, e, Instant.EPOCH, false);
        }
    }

    /** Returns whether an order can start. Otherwise schedules the next check. */
    private boolean isReachable(Swarm swarm, SwarmView view, AcmeAccount account, CertificateInfo info)
            throws InterruptedException {
        String host = info.host();
        if (DnsSettings.usesDns(host, view)) {
            Optional<String> obstacle = dns.obstacle(view);
            if (obstacle.isPresent()) {
                Instant retry = swarm.now().plus(DNS_RETRY_DELAY);
                updateStatus(swarm, info, status -> status.postponed(obstacle.get(), retry));
            }
            return obstacle.isEmpty();
        }
        try {
            Instant deadline = probeDeadlines.getOrDefault(host, swarm.now().plus(PROBE_TIMEOUT));
            probeDeadlines.remove(host);
            if (probe.responds(host, IngressSettings.httpPort(view), account.thumbprint())
                    || !swarm.now().isBefore(deadline)) {
                return true;
            }
            probeDeadlines.put(host, deadline);
            nextPolls.put(host, swarm.now().plus(POLL_INTERVAL));
        } catch (UnknownHostException e) {
            String error = host + " does not resolve; add a DNS record with the address of a node";
            Instant retry = swarm.now().plus(DNS_RETRY_DELAY);
            updateStatus(swarm, info, status -> status.postponed(error, retry));
        }
        return false;
    }

    private void continueOrder(Swarm swarm, AcmeClient acme, CertificateInfo info, CertificateStatus.Order order)
            throws IOException, GeneralSecurityException, InterruptedException {
        AcmeClient.OrderState state = acme.readOrder(order.url());
        switch (state.status()) {
            case PENDING -> {
                boolean usesDns = DnsSettings.usesDns(info.host(), swarm.localView());
                if (!order.validationRequested()
                        && (!usesDns || dns.publish(swarm, info.host(), order.url(), acme.readDnsValue(state)))) {
                    acme.requestValidation(state, usesDns);
                    CertificateStatus.Order requested =
                            new CertificateStatus.Order(order.url(), order.key(), order.startedAt(), true);
                    updateStatus(swarm, info, status -> status.withOrder(requested));
                }
                schedulePoll(swarm, info, order, false);
            }
            case READY -> {
                acme.finalizeOrder(state, order.key().toKeyPair());
                schedulePoll(swarm, info, order, true);
            }
            case PROCESSING -> schedulePoll(swarm, info, order, true);
            case VALID -> {
                PrivateKey key = order.key().toKeyPair().getPrivate();
                store(swarm, info, HostCertificate.of(info.host(), info.issuer(), acme.download(state), key));
            }
            default -> throw new CaException("the CA rejected the order: " + acme.readFailure(state));
        }
    }

    /** Polls less often the longer the order takes. */
    private void schedulePoll(Swarm swarm, CertificateInfo info, CertificateStatus.Order order, boolean finalized)
            throws IOException {
        Instant now = swarm.now();
        Duration age = Duration.between(order.startedAt(), now);
        if (age.compareTo(ORDER_TIMEOUT) > 0) {
            String error = "the CA did not finish the order within " + ORDER_TIMEOUT.toMinutes() + " minutes";
            // A temporary failure keeps the order and its key, because the CA may have issued the certificate.
            throw finalized ? new IOException(error) : new CaException(error);
        }
        nextPolls.put(info.host(), later(now.plus(POLL_INTERVAL), now.plus(age.dividedBy(4))));
    }

    private static void store(Swarm swarm, CertificateInfo info, HostCertificate certificate)
            throws InterruptedException {
        Instant now = swarm.now();
        Instant earliestRenewal = earlier(
                now.plus(MIN_RENEWAL_INTERVAL), now.plus(certificate.lifetime().dividedBy(3)));
        CertificateStatus status = CertificateStatus.initial(info.issuer()).postponed("", earliestRenewal);
        String expiry = Texts.time(certificate.notAfter());
        swarm.update(tx -> {
            tx.put(HostCertificate.TYPE, info.host(), certificate);
            tx.put(CertificateStatus.TYPE, info.host(), status);
            tx.event("certificate", info.host(), Map.of("expires", expiry));
        });
        LOG.info("Obtained a certificate for {}, which expires at {}", info.host(), expiry);
    }

    private void recordFailure(
            Swarm swarm, CertificateInfo info, Exception cause, Instant retryAfter, boolean temporary)
            throws InterruptedException {
        // The CA may have lost the account.
        client.ifPresent(AcmeClient::logOut);
        String error = Texts.line(String.valueOf(cause.getMessage()));
        LOG.warn("Cannot obtain a certificate for {}: {}", info.host(), error);
        Instant now = swarm.now();
        if (temporary) {
            ordersPausedUntil = now.plus(ORDER_PAUSE);
        }
        updateStatus(swarm, info, status -> status.failed(error, now, retryAfter, temporary, info.certificate()));
    }

    /** A failure is not an error of the certificate, because the certificate is renewed without the information. */
    private void checkRenewalInfo(Swarm swarm, SwarmView view, AcmeAccount account, CertificateInfo info)
            throws InterruptedException {
        HostCertificate certificate = info.fromIssuer().orElseThrow();
        Optional<AcmeClient.RenewalWindow> window = Optional.empty();
        try {
            window = client(view, account).readRenewalWindow(certificate);
        } catch (IOException | GeneralSecurityException e) {
            LOG.info("Cannot read the renewal information for {}: {}", info.host(), Texts.line(IoReasons.of(e)));
        }
        Instant now = swarm.now();
        Instant requested = window.flatMap(found -> RetryAfter.parse(found.retryAfter(), now, INFO_INTERVAL))
                .orElseGet(() -> now.plus(INFO_INTERVAL));
        Instant nextCheck = later(requested, now.plus(MIN_INFO_INTERVAL));
        Optional<Instant> suggested = window.map(found -> timeIn(found, certificate))
                .or(() -> info.status().suggestedRenewal());
        updateStatus(swarm, info, status -> status.withRenewalInfo(suggested, nextCheck));
    }

    /** Spreads renewals over the window. Each check of the same window selects the same time. */
    private static Instant timeIn(AcmeClient.RenewalWindow window, HostCertificate certificate) {
        int percent = Math.floorMod(certificate.id().hashCode(), 100);
        Duration length = Duration.between(window.start(), window.end());
        Instant latest = certificate.notAfter().minus(certificate.lifetime().dividedBy(10));
        return earlier(window.start().plus(length.dividedBy(100).multipliedBy(percent)), latest);
    }

    private AcmeClient client(SwarmView view, AcmeAccount account) throws IOException {
        AcmeServer server = AcmeServer.of(view);
        if (client.isEmpty() || !client.get().server().equals(server)) {
            AcmeClient created = new AcmeClient(server, account);
            client.ifPresent(AcmeClient::close);
            client = Optional.of(created);
        }
        return client.get();
    }

    /** Reads the status again, because {@code certificate renew} may have changed it during a request to the CA. */
    private static void updateStatus(Swarm swarm, CertificateInfo info, UnaryOperator<CertificateStatus> change)
            throws InterruptedException {
        swarm.update(tx -> {
            CertificateStatus current = CertificateStatus.of(tx, info.host(), info.issuer());
            tx.put(CertificateStatus.TYPE, info.host(), change.apply(current));
        });
    }

    private static Instant earlier(Instant first, Instant second) {
        return first.isBefore(second) ? first : second;
    }

    private static Instant later(Instant first, Instant second) {
        return first.isAfter(second) ? first : second;
    }
}
