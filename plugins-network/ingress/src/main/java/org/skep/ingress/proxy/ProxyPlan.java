package org.skep.ingress.proxy;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.skep.ingress.certificate.HostCertificate;
import org.skep.ingress.route.ProxySettings;
import org.skep.ingress.route.Site;
import org.skep.ingress.route.Tls;

/**
 * The desired state of this node's proxy.
 *
 * @param hosts {@code SCHEME|THUMBPRINT} by host name. The thumbprint is a hyphen unless the host uses ACME.
 * @param routes the actions by {@code HOST/PATH/}. The final slash makes a prefix match whole segments.
 * @param pools the servers by {@link RouteAction#pool}
 * @param certificates the certificates by host name
 */
record ProxyPlan(
        ProxyOptions options,
        Map<String, String> hosts,
        Map<String, RouteAction> routes,
        Map<String, Set<Server>> pools,
        Map<String, HostCertificate> certificates) {

    static ProxyPlan of(
            ProxySettings settings,
            List<Site> sites,
            Map<String, HostCertificate> available,
            TaskServers servers,
            String dashboard) {
        Map<String, String> hosts = new TreeMap<>();
        Map<String, RouteAction> routes = new TreeMap<>();
        Map<String, Set<Server>> pools = new TreeMap<>();
        Map<String, HostCertificate> certificates = new TreeMap<>();
        for (Site site : sites) {
            boolean https = site.tls().enabled() && available.containsKey(site.host());
            if (https) {
                certificates.put(site.host(), available.get(site.host()));
            }
            String thumbprint = site.tls().equals(Tls.ACME) ? settings.accountThumbprint() : "";
            hosts.put(site.host(), (https ? "https|" : "http|") + (thumbprint.isEmpty() ? "-" : thumbprint));
            for (Site.Binding binding : site.bindings()) {
                RouteAction action = RouteAction.of(binding);
                routes.put(binding.route().address() + "/", action);
                if (action.hasPool()) {
                    pools.computeIfAbsent(action.pool(), pool -> servers.of(binding));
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
                settings.httpPort(), settings.httpsPort(), settings.trustedProxies(), stripDepths, dashboard);
        return new ProxyPlan(options, hosts, routes, pools, certificates);
    }

    /** @param backends the name of each pool's backend */
    Map<String, String> routeMap(Map<String, String> backends) {
        Map<String, String> values = new TreeMap<>();
        routes.forEach((key, action) -> values.put(key, action.toMapValue(backends)));
        return values;
    }
}
