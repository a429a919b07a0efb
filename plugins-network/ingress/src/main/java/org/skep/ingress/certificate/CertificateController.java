package org.skep.ingress.certificate;

import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Component;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.Resource;
import org.skep.api.swarm.SecretValue;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.Topic;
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
        List<CertificateInfo> all = CertificateInfo.all(view);
        deleteUnused(swarm, view, all.stream().map(CertificateInfo::host).collect(Collectors.toSet()));
        List<CertificateInfo> due = all.stream()
                .filter(info -> isDue(info, view, now))
                .limit(MAX_CERTIFICATES_PER_CALL)
                .toList();
        for (CertificateInfo info : due) {
            if (info.mode() == Tls.Mode.SECRET) {
                loadFromSecret(swarm, view, info);
            } else {
                HostCertificate issued = authority(swarm).issue(info.host(), now);
                store(swarm, info, issued);
            }
        }
        return Optional.of(INTERVAL);
    }

    private static boolean isDue(CertificateInfo info, SwarmView view, Instant now) {
        return switch (info.mode()) {
            case INTERNAL -> !info.nextAttempt().isAfter(now);
            // A stored status for this version of the secret means that the version has been loaded or rejected.
            case SECRET -> !view.get(CertificateStatus.TYPE, info.host()).equals(Optional.of(info.status()));
            case ACME, OFF -> false;
        };
    }

    private static InternalAuthority authority(Swarm swarm) throws InterruptedException {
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
    private static void deleteUnused(Swarm swarm, SwarmView view, Set<String> used) throws InterruptedException {
        Instant now = swarm.now();
        List<Resource<HostCertificate>> certificates = view.resources(HostCertificate.TYPE);
        Set<String> kept = new HashSet<>(used);
        certificates.stream()
                .filter(stored -> !used.contains(stored.name()))
                .filter(stored -> stored.value().fromAcme())
                .filter(stored -> stored.value().notAfter().isAfter(now))
                .sorted(Comparator.comparing(stored -> stored.value().notAfter(), Comparator.<Instant>reverseOrder()))
                .limit(MAX_UNUSED_CERTIFICATES)
                .forEach(stored -> kept.add(stored.name()));
        List<String> unusedCertificates = certificates.stream()
                .map(Resource::name)
                .filter(host -> !kept.contains(host))
                .toList();
        List<String> unusedStatuses = view.resources(CertificateStatus.TYPE).stream()
                .filter(stored -> !stored.value().nextAttempt().isAfter(now))
                .map(Resource::name)
                .filter(host -> !kept.contains(host))
                .toList();
        if (!unusedCertificates.isEmpty() || !unusedStatuses.isEmpty()) {
            swarm.update(tx -> {
                unusedCertificates.forEach(host -> tx.delete(HostCertificate.TYPE, host));
                unusedStatuses.forEach(host -> tx.delete(CertificateStatus.TYPE, host));
            });
        }
    }
}
