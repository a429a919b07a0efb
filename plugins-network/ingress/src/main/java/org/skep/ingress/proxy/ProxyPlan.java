package org.skep.ingress.proxy;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.skep.ingress.certificate.HostCertificate;
import org.skep.ingress.certificate.SharedCertificates;
import org.skep.ingress.route.ProxySettings;
import org.skep.ingress.route.Site;
import org.skep.ingress.route.Tls;

/**
 * The desired state of this node's proxy.
 *
 * @param hosts {@code SCHEME|THUMBPRINT|HOST|PATHS} by host name. The scheme is {@code pending} until a site with TLS
 *     has a certificate. The thumbprint is a hyphen unless the host uses ACME. The last field is {@code checked} for
 *     {@link OptionMaps#checkedHosts}.
 * @param routes the actions by {@code HOST/PATH/}. The final slash makes a prefix match whole segments.
 * @param pools the servers by {@link RouteAction#pool}
 * @param certificates the certificates by host name
 */
record ProxyPlan(
        ProxyOptions options,
        Map<String, String> hosts,
        Map<String, RouteAction> routes,
        Map<String, Set<Server>> pools,
        Map<String, HostCertificate> certificates,
        OptionMaps optionMaps) {

    static ProxyPlan of(
            ProxySettings settings,
            List<Site> sites,
            Map<String, HostCertificate> available,
            OptionMaps optionMaps,
            TaskServers servers,
            String dashboard,
            Optional<String> publishAddress) {
        Map<String, String> hosts = new TreeMap<>();
        Map<String, RouteAction> routes = new TreeMap<>();
        Map<String, Set<Server>> pools = new TreeMap<>();
        Map<String, HostCertificate> certificates = new TreeMap<>();
        SortedSet<String> limitedPools = new TreeSet<>();
        SharedCertificates shared = new SharedCertificates(sites, name -> Optional.ofNullable(available.get(name)));
        for (Site site : sites) {
            Optional<String> certificate = shared.nameFor(site);
            certificate.ifPresent(name -> certificates.put(name, available.get(name)));
            String scheme = certificate.isPresent() ? "https" : site.tls().enabled() ? "pending" : "http";
            String paths = optionMaps.checkedHosts().contains(site.host()) ? "checked" : "-";
            String thumbprint = site.tls().equals(Tls.ACME) ? settings.accountThumbprint() : "";
            hosts.put(
                    site.host(), String.join("|", scheme, thumbprint.isEmpty() ? "-" : thumbprint, site.host(), paths));
            for (Site.Binding binding : site.bindings()) {
                RouteAction action = RouteAction.of(binding);
                routes.put(binding.route().address() + "/", action);
                if (action.hasPool()) {
                    pools.computeIfAbsent(action.pool(), pool -> servers.of(binding));
                    if (binding.route().options().maxBody() > 0) {
                        limitedPools.add(action.pool());
                    }
                }
            }
        }
        List<Integer> stripDepths = routes.values().stream()
                .map(RouteAction::strippedSegments)
                .filter(depth -> depth > 0)
                .distinct()
                .sorted()
                .toList();
        ProxyOptions options = new ProxyOptions(
                settings.httpPort(),
                settings.httpsPort(),
                settings.trustedProxies(),
                settings.proxyProtocolPeers(),
                settings.clientIpHeader(),
                stripDepths,
                limitedPools,
                dashboard,
                publishAddress);
        return new ProxyPlan(options, hosts, routes, pools, certificates, optionMaps.withServers(pools.values()));
    }

    /** @param backends the name of each pool's backend */
    Map<String, String> routeMap(Map<String, String> backends) {
        Map<String, String> values = new TreeMap<>();
        routes.forEach((key, action) -> values.put(key, action.toMapValue(backends)));
        return values;
    }
}
