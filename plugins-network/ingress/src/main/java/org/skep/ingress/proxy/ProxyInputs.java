package org.skep.ingress.proxy;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.network.NetworkMap;
import org.skep.ingress.certificate.HostCertificate;
import org.skep.ingress.route.CanarySplit;
import org.skep.ingress.route.Maintenance;
import org.skep.ingress.route.Passwords;
import org.skep.ingress.route.ProxySettings;
import org.skep.ingress.route.Route;
import org.skep.ingress.route.Site;

/**
 * The data from which this node builds its {@link ProxyPlan}.
 *
 * @param sites by host name
 * @param certificates by host name
 */
record ProxyInputs(Common common, Map<String, Site> sites, Map<String, HostCertificate> certificates) {

    /**
     * The data that can affect any site.
     *
     * @param source the local address for connections to overlay networks; empty if this node has no such networks
     * @param splits by service ID
     */
    record Common(
            ProxySettings settings,
            NetworkMap map,
            Optional<String> source,
            Map<String, CanarySplit> splits,
            List<Passwords> passwords,
            List<Maintenance> maintenance) {}

    /** Returns the host names whose part of the plan can differ from their part for the previous inputs. */
    Set<String> affectedHosts(ProxyInputs previous) {
        Set<String> hosts = Stream.concat(
                        changedKeys(previous.sites, sites), changedKeys(previous.certificates, certificates))
                .collect(Collectors.toCollection(HashSet::new));
        if (!common.equals(previous.common)) {
            hosts.addAll(sites.keySet());
        } else if (hosts.stream().anyMatch(Route::isWildcard)) {
            // A site can use the certificate of its wildcard.
            hosts.addAll(sites.keySet().stream()
                    .filter(host -> hosts.contains(Route.wildcardOf(host)))
                    .toList());
        }
        return hosts;
    }

    /** A watch delivers the same object for an unchanged resource, so only the changed resources are compared. */
    private static <V> Stream<String> changedKeys(Map<String, V> before, Map<String, V> after) {
        return Stream.concat(before.keySet().stream(), after.keySet().stream())
                .filter(key -> !Objects.equals(before.get(key), after.get(key)));
    }
}
