package org.skep.ingress.certificate;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.skep.ingress.route.Route;
import org.skep.ingress.route.Site;
import org.skep.ingress.route.Tls;

/**
 * Lets the sites under a wildcard use the wildcard's ACME certificate, so that short-lived sites, such as previews, do
 * not reach the CA's limits.
 */
public final class SharedCertificates {

    private final Set<String> acmeHosts;
    private final Function<String, Optional<HostCertificate>> certificates;

    /** @param certificates finds a stored certificate by host name */
    public SharedCertificates(List<Site> sites, Function<String, Optional<HostCertificate>> certificates) {
        acmeHosts = sites.stream()
                .filter(site -> site.tls().equals(Tls.ACME))
                .map(Site::host)
                .collect(Collectors.toSet());
        this.certificates = certificates;
    }

    /** Whether a wildcard's certificate covers the site. Until the wildcard has one, the site keeps its certificate. */
    public boolean isCovered(Site site) {
        String wildcard = Route.wildcardOf(site.host());
        return !wildcard.equals(site.host()) && acmeHosts.contains(wildcard) && canUseWildcard(site);
    }

    private boolean canUseWildcard(Site site) {
        return site.tls().equals(Tls.ACME)
                && certificates
                        .apply(Route.wildcardOf(site.host()))
                        .filter(HostCertificate::fromAcme)
                        .isPresent();
    }

    /**
     * Returns the name of the certificate to present. The certificate of a removed wildcard fills in for a missing one.
     */
    public Optional<String> nameFor(Site site) {
        if (site.tls().enabled()
                && !isCovered(site)
                && certificates.apply(site.host()).isPresent()) {
            return Optional.of(site.host());
        }
        return canUseWildcard(site) ? Optional.of(Route.wildcardOf(site.host())) : Optional.empty();
    }
}
