package org.skep.ingress.route;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.skep.api.swarm.ServiceDefinition;
import org.skep.api.swarm.SwarmView;

/**
 * Keeps the protection of a route that an unsuccessful release has taken from its service. The route's requests now go
 * to another service of the stack, which may still run its old revision.
 */
final class ReplacedRoutes {
    private record Replaced(ServiceDefinition service, Route route) {}

    private final SwarmView view;
    private final Map<String, List<Replaced>> byHost;

    ReplacedRoutes(SwarmView view) {
        this.view = view;
        byHost = view.replacedDefinitions().stream()
                .flatMap(service -> RouteTable.parse(service).stream()
                        .filter(ServingRoutes::restrictsAccess)
                        .map(route -> new Replaced(service, route)))
                .collect(Collectors.groupingBy(replaced -> replaced.route().host()));
    }

    /** Returns the sites, sorted by host name. */
    List<Site> apply(List<Site> sites) {
        Map<String, Site> result = new TreeMap<>();
        sites.forEach(site -> result.put(site.host(), site));
        for (String host : byHost.keySet()) {
            Optional.ofNullable(result.get(host))
                    .or(() -> Optional.ofNullable(result.get(Route.wildcardOf(host)))
                            .map(wildcard -> withHost(wildcard, host)))
                    .flatMap(this::protect)
                    .ifPresent(site -> result.put(host, site));
        }
        return List.copyOf(result.values());
    }

    /** A host name with its own routes does not use the wildcard's routes, so the site repeats those routes. */
    private static Site withHost(Site wildcard, String host) {
        return new Site(
                host,
                wildcard.tls(),
                wildcard.bindings().stream()
                        .map(binding -> binding.withRoute(binding.route().withHost(host)))
                        .toList());
    }

    /** Returns empty if the site needs no further protection. */
    private Optional<Site> protect(Site site) {
        Map<String, Site.Binding> byPath = new TreeMap<>();
        site.bindings().forEach(binding -> byPath.put(binding.route().path(), binding));
        List<Route> routes = Site.routes(List.of(site)).toList();
        List<Site.Binding> kept = byHost.get(site.host()).stream()
                .flatMap(replaced -> ServingRoutes.covering(replaced.route(), routes)
                        .map(route -> byPath.get(route.path()))
                        .filter(binding -> isOtherServiceOfStack(binding, replaced.service()))
                        .map(binding -> protect(binding, replaced.route()))
                        .stream())
                .toList();
        kept.forEach(binding -> byPath.put(binding.route().path(), binding));
        return kept.isEmpty()
                ? Optional.empty()
                : Optional.of(new Site(site.host(), site.tls(), List.copyOf(byPath.values()), site.tlsDependents()));
    }

    /** {@link ServingRoutes} combines the revisions of one service. */
    private boolean isOtherServiceOfStack(Site.Binding binding, ServiceDefinition replaced) {
        Optional<String> stack = view.service(binding.serviceId())
                .flatMap(service -> service.definition().stack());
        return stack.equals(replaced.stack()) && !binding.serviceName().equals(replaced.name());
    }

    private static Site.Binding protect(Site.Binding serving, Route replaced) {
        return serving.withRoute(
                ServingRoutes.protectedBy(ServingRoutes.onPathOf(replaced, serving.route()), List.of(replaced)));
    }
}
