package org.skep.ingress.route;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.api.swarm.Index;
import org.skep.api.swarm.Resource;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.SwarmView;

/**
 * The routes of one host name, sorted by path. The name of the resource is the host name.
 *
 * @param tlsDependents the names of the services whose {@code tls} comes from another stack; see {@link SharedTls}
 */
public record Site(String host, Tls tls, List<Binding> bindings, List<String> tlsDependents) {

    public static final ResourceType<Site> TYPE =
            ResourceType.of("site", Site.class).deliveredToNodes();

    private static final Index<Site> BY_HOST = Index.of(site -> Stream.of(site.host()));
    private static final Index<Site> BY_SERVICE =
            Index.of(site -> site.bindings().stream().map(Binding::serviceId));

    private static final Index<Site> BY_TLS_SECRET =
            Index.of(site -> secretKey(site.tls().secret()));

    public Site {
        bindings = List.copyOf(bindings);
        tlsDependents = List.copyOf(tlsDependents);
    }

    public Site(String host, Tls tls, List<Binding> bindings) {
        this(host, tls, bindings, List.of());
    }

    /**
     * A route and its service. The ID and the name of the service are empty for the dashboard.
     *
     * @param earlierRoutes the route's earlier forms with other ports, newest first, for the tasks that an update has
     *     not replaced yet
     * @param stopped whether the service is stopped, so that the route shows the maintenance page
     */
    public record Binding(
            String serviceId, String serviceName, Route route, List<Route> earlierRoutes, boolean stopped) {

        private static final int MAX_EARLIER_ROUTES = 3;

        public Binding(String serviceId, String serviceName, Route route) {
            this(serviceId, serviceName, route, List.of(), false);
        }

        Binding withRoute(Route other) {
            return new Binding(serviceId, serviceName, other, earlierRoutes, stopped);
        }

        /** Returns this binding with its form in the other serving revision, and the forms of the replaced binding. */
        Binding withOtherForms(Optional<Route> serving, Optional<Binding> replaced) {
            Stream<Route> stored = replaced.stream()
                    .flatMap(previous -> Stream.concat(Stream.of(previous.route), previous.earlierRoutes.stream()));
            List<Route> earlier = Stream.concat(serving.stream(), stored)
                    .distinct()
                    .filter(other -> other.port() != 0 && other.port() != route.port())
                    .limit(MAX_EARLIER_ROUTES)
                    .toList();
            return new Binding(serviceId, serviceName, route, earlier, stopped);
        }

        /** Returns the form of the route that applies to a task with these ports. */
        public Route routeFor(List<Integer> taskPorts) {
            return Stream.concat(Stream.of(route), earlierRoutes.stream())
                    .filter(candidate -> taskPorts.contains(candidate.port()))
                    .findFirst()
                    .orElse(route);
        }

        public boolean dashboard() {
            return serviceName.isEmpty();
        }

        String owner() {
            return dashboard() ? "the dashboard" : "service " + serviceName;
        }
    }

    public static List<Site> stored(SwarmView view) {
        return view.resources(TYPE).stream().map(Resource::value).toList();
    }

    public static int count(SwarmView view) {
        return view.resourcesBy(TYPE, BY_HOST).keys().size();
    }

    /** Returns the stored sites that have a route to the service. */
    public static Stream<Site> ofService(SwarmView view, String serviceId) {
        return view.resourcesBy(TYPE, BY_SERVICE).get(serviceId);
    }

    /** Returns the stored sites whose certificate comes from the secret. */
    public static Stream<Site> withTlsSecret(SwarmView view, String secret) {
        return secretKey(secret).flatMap(view.resourcesBy(TYPE, BY_TLS_SECRET)::get);
    }

    /** Returns the key of a secret in an index; none for an empty name. A route can spell the name in any case. */
    public static Stream<String> secretKey(String name) {
        return Stream.of(name.toLowerCase(Locale.ROOT)).filter(key -> !key.isEmpty());
    }

    public static Stream<Route> routes(List<Site> sites) {
        return sites.stream().flatMap(site -> site.bindings().stream()).map(Binding::route);
    }
}
