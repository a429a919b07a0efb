package org.skep.ingress.route;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.swarm.Index;
import org.skep.api.swarm.LimitedChange;
import org.skep.api.swarm.ServiceDefinition;
import org.skep.api.swarm.SwarmView;

/** Keeps a user who is limited to stacks from the host names and secrets of other stacks. */
public final class LimitedRoutes {

    /** Starts the key of the host names that a wildcard covers. */
    private static final String BELOW = "below ";

    private static final Index<ServiceDefinition> BY_HOST = Index.of(service ->
            routes(List.of(service)).flatMap(route -> Stream.of(route.host(), BELOW + Route.wildcardOf(route.host()))));

    private LimitedRoutes() {}

    /** The user's stacks keep the addresses and secrets that they already have. */
    public static void check(LimitedChange change, SwarmView view) {
        List<Route> own = routes(change.ownServices()).toList();
        List<Route> others = otherRoutes(change, own, view);
        // Validation reports an invalid route, and the proxy ignores such a route.
        for (Route route : routes(List.of(change.service())).toList()) {
            if (own.stream().noneMatch(kept -> kept.address().equals(route.address()))
                    && others.stream().anyMatch(other -> overlap(route.host(), other.host()))) {
                throw SkepException.user(
                        ErrorCodes.FORBIDDEN,
                        "service " + change.service().name() + ": the host name " + route.host()
                                + " is in use outside your stacks",
                        "choose another host name, or ask an admin to add the route");
            }
            for (String secret : secrets(route).toList()) {
                if (!change.usableSecret().test(secret)
                        && own.stream().flatMap(LimitedRoutes::secrets).noneMatch(secret::equals)) {
                    throw SkepException.state(
                            ErrorCodes.NOT_FOUND,
                            "service " + change.service().name() + ": no such secret: " + secret,
                            "use a secret of the service's stack");
                }
            }
        }
        checkSharedHosts(change, own, others, view);
    }

    /** Returns at least the routes of other users that {@linkplain #overlap overlap} a route of this user. */
    private static List<Route> otherRoutes(LimitedChange change, List<Route> own, SwarmView view) {
        List<ServiceDefinition> services = Stream.concat(own.stream(), routes(List.of(change.service())))
                .flatMap(route -> Stream.of(route.host(), Route.wildcardOf(route.host()), BELOW + route.host()))
                .distinct()
                .flatMap(BY_HOST.on(change.otherServices())::get)
                .toList();
        return Stream.concat(routes(services), IngressSettings.dashboard(view).stream())
                .toList();
    }

    /** The certificate and HSTS apply to a whole host name, and not only to the route that sets them. */
    private static void checkSharedHosts(LimitedChange change, List<Route> own, List<Route> others, SwarmView view) {
        List<Route> replaced = routes(change.ownServices().stream()
                        .filter(service ->
                                service.name().equals(change.service().name()))
                        .toList())
                .toList();
        List<Route> before = Stream.concat(own.stream(), others.stream()).toList();
        // The user's other services do not count, because the same deploy may change them.
        List<Route> after = Stream.concat(routes(List.of(change.service())), others.stream())
                .toList();
        for (String host : own.stream().map(Route::host).distinct().toList()) {
            boolean affectsOthers = others.stream()
                    .anyMatch(other -> other.host().equals(host)
                            || Route.wildcardOf(other.host()).equals(host));
            Tls current = tls(host, before)
                    .or(() -> view.get(Site.TYPE, host).map(Site::tls))
                    .orElse(Tls.defaultFor(host));
            Tls next = tls(host, after).orElse(tls(host, replaced).isPresent() ? Tls.defaultFor(host) : current);
            if (affectsOthers && (!next.equals(current) || hasHsts(host, after) && !hasHsts(host, before))) {
                throw SkepException.user(
                        ErrorCodes.FORBIDDEN,
                        "service " + change.service().name() + ": cannot change tls or hsts of " + host
                                + ", because the host name is in use outside your stacks",
                        "keep these keys of the route, or ask an admin to change them");
            }
        }
    }

    static Optional<Tls> tls(String host, List<Route> routes) {
        return routes.stream()
                .filter(route -> route.host().equals(host))
                .flatMap(route -> route.tls().stream())
                .findFirst();
    }

    private static boolean hasHsts(String host, List<Route> routes) {
        return routes.stream()
                .anyMatch(route -> route.host().equals(host) && route.options().hsts());
    }

    /** Whether the route belongs to a service that the view's user may see. */
    public static boolean isVisible(Site.Binding binding, SwarmView view) {
        return !view.scope().isLimited() || view.service(binding.serviceId()).isPresent();
    }

    /** Returns the host names and addresses whose routes all belong to the view's user. */
    public static Set<String> targets(SwarmView view) {
        List<Site> sites = Site.stored(view);
        Set<String> targets = new HashSet<>(Maintenance.targetsOf(sites));
        sites.stream()
                .flatMap(site -> site.bindings().stream())
                .filter(binding -> !isVisible(binding, view))
                .forEach(binding -> targets.removeAll(Maintenance.targetsOf(binding.route())));
        return targets;
    }

    /** An exact route takes requests from a wildcard route, and shares the wildcard's certificate. */
    private static boolean overlap(String host, String other) {
        return host.equals(other)
                || Route.wildcardOf(host).equals(other)
                || Route.wildcardOf(other).equals(host);
    }

    private static Stream<String> secrets(Route route) {
        return Stream.of(
                        route.tls().map(Tls::secret).orElse(""), route.options().authSecret())
                .filter(secret -> !secret.isEmpty());
    }

    private static Stream<Route> routes(List<ServiceDefinition> services) {
        return services.stream()
                .flatMap(service -> service.values(Route.OPTION).stream())
                .flatMap(text -> {
                    try {
                        return Stream.of(RouteParser.parse(text));
                    } catch (SkepException e) {
                        return Stream.empty();
                    }
                });
    }
}
