package org.skep.ingress.route;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.skep.api.SkepException;

/** Groups routes by host name, and rejects each route that conflicts with an earlier route. */
final class SiteBuilder {

    /** Keeps the sites and their certificates within the quota of a plug-in. */
    static final int MAX_HOSTS = 2_000;

    /** Keeps a site within the size limit of a resource. */
    private static final int MAX_ROUTES_PER_HOST = 100;

    private final Map<String, List<Site.Binding>> bindingsByHost = new TreeMap<>();

    void addDashboard(Route route) {
        add(new Site.Binding("", "", route));
    }

    /** @throws SkepException if the route conflicts with an earlier route, or exceeds a limit */
    void add(Site.Binding binding) {
        Route route = binding.route();
        List<Site.Binding> existing = bindingsByHost.getOrDefault(route.host(), List.of());
        existing.forEach(other -> checkNoConflict(binding, other));
        if (existing.size() >= MAX_ROUTES_PER_HOST) {
            throw limitReached(route, "a host name can have " + MAX_ROUTES_PER_HOST + " routes");
        }
        if (existing.isEmpty() && bindingsByHost.size() >= MAX_HOSTS) {
            throw limitReached(route, "a swarm can have " + MAX_HOSTS + " host names");
        }
        bindingsByHost.computeIfAbsent(route.host(), host -> new ArrayList<>()).add(binding);
    }

    private static void checkNoConflict(Site.Binding binding, Site.Binding other) {
        Route route = binding.route();
        // The dashboard needs its own origin, because scripts of a shared origin could use the dashboard's session.
        if (route.path().equals(other.route().path()) || binding.dashboard() || other.dashboard()) {
            throw SkepException.state(
                    "ROUTE_TAKEN",
                    "route " + route.address() + " is already in use by " + other.owner(),
                    "choose another host name or path; \"route ls\" lists the routes");
        }
        Optional<Tls> otherTls = other.route().tls();
        if (route.tls().isPresent() && otherTls.isPresent() && !route.tls().equals(otherTls)) {
            throw tlsConflict(route.host(), otherTls.get(), other.owner());
        }
    }

    static SkepException tlsConflict(String host, Tls tls, String owner) {
        return SkepException.state(
                "ROUTE_TLS_CONFLICT",
                host + " already has tls=" + tls + " from " + owner,
                "a host name has one certificate, so omit tls from the new route");
    }

    private static SkepException limitReached(Route route, String limit) {
        return SkepException.state(
                "TOO_MANY_ROUTES", "cannot add route " + route.address() + ": " + limit, "remove unused routes");
    }

    /** Returns the sites, sorted by host name. */
    List<Site> build() {
        return bindingsByHost.entrySet().stream()
                .map(entry -> site(entry.getKey(), entry.getValue()))
                .toList();
    }

    private static Site site(String host, List<Site.Binding> bindings) {
        Tls tls = bindings.stream()
                .flatMap(binding -> binding.route().tls().stream())
                .findFirst()
                .orElseGet(() -> Tls.defaultFor(host));
        List<Site.Binding> sorted = new ArrayList<>(bindings);
        sorted.sort(Comparator.comparing(binding -> binding.route().path()));
        return new Site(host, tls, sorted);
    }
}
