package org.skep.ingress.certificate;

import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.skep.api.swarm.Index;
import org.skep.api.swarm.SwarmChanges;
import org.skep.api.swarm.SwarmView;
import org.skep.ingress.route.IngressSettings;
import org.skep.ingress.route.Route;
import org.skep.ingress.route.Site;
import org.skep.ingress.route.Tls;
import org.skep.ingress.text.Texts;

/**
 * The certificate of a site that uses TLS.
 *
 * @param issuer the issuer that the site requires, which can differ from the issuer of the current certificate
 */
public record CertificateInfo(
        Site site, String issuer, Optional<HostCertificate> certificate, CertificateStatus status) {

    private static final Index<Site> BY_WILDCARD =
            Index.of(site -> site.tls().equals(Tls.ACME) ? Stream.of(Route.wildcardOf(site.host())) : Stream.empty());

    /** Returns the certificates of all sites that need their own certificate, sorted by host name. */
    public static List<CertificateInfo> all(SwarmView view) {
        return Site.stored(view).stream()
                .flatMap(site -> find(view, site.host()).stream())
                .toList();
    }

    /** Returns empty unless the host name has a site that needs its own certificate. */
    public static Optional<CertificateInfo> find(SwarmView view, String host) {
        SharedCertificates shared = new SharedCertificates(
                view.get(Site.TYPE, Route.wildcardOf(host)).stream().toList(),
                name -> view.get(HostCertificate.TYPE, name));
        return view.get(Site.TYPE, host)
                .filter(site -> site.tls().enabled() && !shared.isCovered(site))
                .map(site -> of(site, view));
    }

    /** Returns the host names for which {@link #find} may return another result. */
    public static Set<String> changed(SwarmChanges changes) {
        Set<String> hosts = new HashSet<>(changes.resourceNames(Site.TYPE));
        hosts.addAll(changes.resourceNames(HostCertificate.TYPE));
        SwarmView view = changes.view();
        Stream.concat(
                        Set.copyOf(hosts).stream().flatMap(view.resourcesBy(Site.TYPE, BY_WILDCARD)::get),
                        changes.secretNames().stream().flatMap(secret -> Site.withTlsSecret(view, secret)))
                .forEach(site -> hosts.add(site.host()));
        hosts.addAll(changes.resourceNames(CertificateStatus.TYPE));
        return hosts;
    }

    public static CertificateInfo of(Site site, SwarmView view) {
        String issuer = switch (site.tls().mode()) {
            case ACME -> view.setting(IngressSettings.ACME_DIRECTORY);
            case SECRET -> HostCertificate.SECRET;
            case INTERNAL, OFF -> HostCertificate.INTERNAL;
        };
        String source = issuer;
        if (site.tls().mode() == Tls.Mode.SECRET) {
            Optional<String> digest = view.secret(site.tls().secret()).map(secret -> Texts.digest(secret.reveal()));
            source = site.tls() + " " + digest.orElse("missing");
        }
        return new CertificateInfo(
                site,
                issuer,
                view.get(HostCertificate.TYPE, site.host()),
                CertificateStatus.of(view, site.host(), source));
    }

    public String host() {
        return site.host();
    }

    public Tls.Mode mode() {
        return site.tls().mode();
    }

    public String error() {
        return status.error();
    }

    /** Returns the certificate, if the certificate comes from the required issuer. */
    public Optional<HostCertificate> fromIssuer() {
        return certificate.filter(current -> current.issuer().equals(issuer));
    }

    /** Returns when the next order or renewal is due. Has no meaning for a certificate from a secret. */
    public Instant nextAttempt() {
        Instant needed = fromIssuer()
                .filter(current -> !status.renewRequested() && status.order().isEmpty())
                .map(current -> status.suggestedRenewal().orElseGet(current::defaultRenewal))
                .orElse(Instant.EPOCH);
        return needed.isAfter(status.nextAttempt()) ? needed : status.nextAttempt();
    }
}
