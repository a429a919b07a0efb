package org.skep.ingress.certificate;

import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Component;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.SecretValue;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.Topic;
import org.skep.api.swarm.WorkQueue;
import org.skep.ingress.route.Tls;
import org.skep.ingress.text.Texts;

/**
 * Issues certificates from the internal CA, loads certificates from secrets, and deletes unused certificates. ACME has
 * its own controller, so that a slow CA does not delay this work.
 */
@Component(service = Controller.class)
public final class CertificateController implements Controller {

    /** Delays do not follow changes of the system clock, so the controller reads the clock at least this often. */
    private static final Duration INTERVAL = Duration.ofHours(1);

    /** Limits the duration of a call. Each change causes another call. */
    private static final int MAX_CERTIFICATES_PER_CALL = 50;

    private static final int MAX_UNUSED_CERTIFICATES = 500;

    private final WorkQueue queue = new WorkQueue(CertificateInfo::changed);

    private final TemporaryCertificates temporary = new TemporaryCertificates();

    /** When the ACME certificates that no site uses expire, by host name. */
    private final Map<String, Instant> unusedExpiries = new HashMap<>();

    @Override
    public String name() {
        return "certificates";
    }

    @Override
    public Set<Topic> topics() {
        return Set.of(Topic.RESOURCES, Topic.SECRETS);
    }

    @Override
    public Optional<Duration> reconcile(Swarm swarm) throws InterruptedException {
        SwarmView view = swarm.localView();
        Instant now = swarm.now();
        List<CertificateInfo> due = new ArrayList<>();
        Optional<Duration> delay = queue.process(view, now, host -> {
            Optional<CertificateInfo> info = CertificateInfo.find(view, host);
            unusedExpiries.remove(host);
            if (info.isEmpty()) {
                return deleteUnused(swarm, view, host);
            }
            if (isDue(info.get(), view, now)) {
                due.add(info.get());
                return Optional.of(now);
            }
            return info.filter(found -> found.mode() == Tls.Mode.INTERNAL).map(CertificateInfo::nextAttempt);
        });
        deleteExcess(swarm);
        for (CertificateInfo info : due.subList(0, Math.min(due.size(), MAX_CERTIFICATES_PER_CALL))) {
            if (info.mode() == Tls.Mode.SECRET) {
                loadFromSecret(swarm, view, info);
            } else {
                HostCertificate issued = authority(swarm).issue(info.host(), now);
                store(swarm, info, issued);
            }
        }
        Optional<Duration> temporaryDelay = temporary.reconcile(swarm, MAX_CERTIFICATES_PER_CALL);
        // The stored certificates cause the next call.
        return Stream.concat(delay.stream(), temporaryDelay.stream())
                .min(Comparator.naturalOrder())
                .map(next -> due.isEmpty() && next.compareTo(INTERVAL) < 0 ? next : INTERVAL);
    }

    private static boolean isDue(CertificateInfo info, SwarmView view, Instant now) {
        return switch (info.mode()) {
            case INTERNAL -> !info.nextAttempt().isAfter(now);
            // A stored status for this version of the secret means that the version has been loaded or rejected.
            case SECRET -> !view.get(CertificateStatus.TYPE, info.host()).equals(Optional.of(info.status()));
            case ACME, OFF -> false;
        };
    }

    static InternalAuthority authority(Swarm swarm) throws InterruptedException {
        return swarm.compute(tx -> {
            InternalAuthority authority =
                    InternalAuthority.of(tx).orElseGet(() -> InternalAuthority.create(swarm.now()));
            tx.put(InternalAuthority.TYPE, InternalAuthority.NAME, authority);
            return authority;
        });
    }

    /** Keeps the previous certificate if the secret is missing or invalid. */
    private static void loadFromSecret(Swarm swarm, SwarmView view, CertificateInfo info) throws InterruptedException {
        String name = info.site().tls().secret();
        try {
            SecretValue content =
                    view.secret(name).orElseThrow(() -> new CertificateException("there is no such secret"));
            store(swarm, info, HostCertificate.fromSecret(info.host(), info.issuer(), content, swarm.now()));
        } catch (GeneralSecurityException e) {
            String error = Texts.line("cannot use secret " + name + ": " + e.getMessage());
            CertificateStatus rejected = info.status().postponed(error, Instant.EPOCH);
            swarm.update(tx -> tx.put(CertificateStatus.TYPE, info.host(), rejected));
        }
    }

    private static void store(Swarm swarm, CertificateInfo info, HostCertificate certificate)
            throws InterruptedException {
        CertificateStatus status = CertificateStatus.initial(info.status().source());
        swarm.update(tx -> {
            tx.put(HostCertificate.TYPE, info.host(), certificate);
            tx.put(CertificateStatus.TYPE, info.host(), status);
        });
    }

    /** Keeps ACME certificates and back-offs, so that removing and adding a route does not reach the CA's limits. */
    private Optional<Instant> deleteUnused(Swarm swarm, SwarmView view, String host) throws InterruptedException {
        Instant now = swarm.now();
        Optional<HostCertificate> certificate = view.get(HostCertificate.TYPE, host);
        Optional<Instant> expiry = certificate
                .filter(HostCertificate::fromAcme)
                .map(HostCertificate::notAfter)
                .filter(now::isBefore);
        if (expiry.isPresent()) {
            unusedExpiries.put(host, expiry.get());
            return expiry;
        }
        Optional<CertificateStatus> status = view.get(CertificateStatus.TYPE, host);
        Optional<Instant> backoffEnd =
                status.map(CertificateStatus::nextAttempt).filter(now::isBefore);
        if (certificate.isPresent() || status.isPresent() && backoffEnd.isEmpty()) {
            swarm.update(tx -> {
                tx.delete(HostCertificate.TYPE, host);
                if (backoffEnd.isEmpty()) {
                    tx.delete(CertificateStatus.TYPE, host);
                }
            });
        }
        return backoffEnd;
    }

    /** Deletes the unused certificates that expire first. */
    private void deleteExcess(Swarm swarm) throws InterruptedException {
        int excess = unusedExpiries.size() - MAX_UNUSED_CERTIFICATES;
        if (excess > 0) {
            List<String> hosts = unusedExpiries.keySet().stream()
                    .sorted(Comparator.comparing(unusedExpiries::get))
                    .limit(excess)
                    .toList();
            swarm.update(tx -> hosts.forEach(host -> tx.delete(HostCertificate.TYPE, host)));
        }
    }
}
