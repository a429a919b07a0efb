package org.skep.ingress.certificate;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmChanges;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.WorkQueue;
import org.skep.ingress.route.Route;
import org.skep.ingress.route.Site;
import org.skep.ingress.route.Tls;

/** Keeps a {@link HostCertificate#TEMPORARY} certificate for each site that waits for an ACME server or a secret. */
final class TemporaryCertificates {

    private final WorkQueue queue = new WorkQueue(TemporaryCertificates::changed);

    private static Set<String> changed(SwarmChanges changes) {
        Set<String> hosts = new HashSet<>(CertificateInfo.changed(changes));
        hosts.addAll(changes.resourceNames(HostCertificate.TEMPORARY));
        return hosts;
    }

    /** Issues at most {@code limit} certificates, and returns the delay until the next certificate is due. */
    Optional<Duration> reconcile(Swarm swarm, int limit) throws InterruptedException {
        SwarmView view = swarm.localView();
        Instant now = swarm.now();
        List<String> due = new ArrayList<>();
        List<String> unused = new ArrayList<>();
        Optional<Duration> delay = queue.process(view, now, host -> {
            Optional<HostCertificate> stored = view.get(HostCertificate.TEMPORARY, host);
            if (isNeeded(view, host)) {
                Optional<Instant> renewal =
                        stored.map(HostCertificate::defaultRenewal).filter(now::isBefore);
                if (renewal.isPresent()) {
                    return renewal;
                }
                due.add(host);
                return Optional.of(now);
            }
            stored.ifPresent(certificate -> unused.add(host));
            return stored.map(certificate -> now);
        });
        if (!unused.isEmpty()) {
            swarm.update(tx -> unused.forEach(host -> tx.delete(HostCertificate.TEMPORARY, host)));
        }
        for (String host : due.subList(0, Math.min(due.size(), limit))) {
            // Any operator can name any host, so no client may trust the certificate.
            HostCertificate issued = InternalAuthority.create(now).issue(host, now);
            swarm.update(tx -> tx.put(HostCertificate.TEMPORARY, host, issued));
        }
        // The changes cause the next call.
        return due.isEmpty() && unused.isEmpty() ? delay : Optional.empty();
    }

    /** A secret is loaded at once, so its site waits only after an error. */
    private static boolean isNeeded(SwarmView view, String host) {
        SharedCertificates shared = new SharedCertificates(
                view.get(Site.TYPE, Route.wildcardOf(host)).stream().toList(),
                name -> view.get(HostCertificate.TYPE, name));
        return CertificateInfo.find(view, host)
                .filter(info -> info.mode() == Tls.Mode.ACME || !info.error().isEmpty())
                .filter(info -> shared.nameFor(info.site()).isEmpty())
                .isPresent();
    }
}
