package org.skep.ingress.route;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Combines the routes of a service's two revisions during an update. The proxy sends the requests of each route to the
 * tasks of both revisions, so each route gets the protection of both revisions.
 *
 * @param promoted whether the new revision's settings apply
 */
record ServingRoutes(List<Route> old, List<Route> next, boolean promoted) {
    ServingRoutes {
        old = promoted ? old : withHostsOfWildcards(old, next);
    }

    /** An old wildcard also leads to the canaries, so its routes are repeated for each host name that the canaries protect. */
    private static List<Route> withHostsOfWildcards(List<Route> old, List<Route> next) {
        Stream<Route> repeated = next.stream()
                .filter(ServingRoutes::restrictsAccess)
                .map(Route::host)
                .distinct()
                .filter(host -> old.stream().noneMatch(route -> route.host().equals(host)))
                .flatMap(host -> old.stream()
                        .filter(route -> route.host().equals(Route.wildcardOf(host)))
                        .map(route -> route.withHost(host)));
        return Stream.concat(old.stream(), repeated).toList();
    }

    /** Returns the routes of the revision whose settings apply. */
    Stream<Route> primary() {
        if (!promoted) {
            return old.stream().map(route -> protectedBy(route, next));
        }
        // A new address or another prefix would lead to the old tasks without their protection.
        boolean oldIsOpen = old.stream().noneMatch(ServingRoutes::restrictsAccess);
        return next.stream()
                .filter(route -> oldIsOpen || !route.redirect().isEmpty() || reachesSamePaths(route))
                .map(this::withOldAccess)
                .map(route -> protectedBy(route, old));
    }

    /** Returns the other revision's additional routes. Before the promotion, these routes only protect paths. */
    Stream<Route> secondary() {
        return Stream.concat(
                ofOtherRevision(),
                old.stream().filter(route -> covering(route, next).isEmpty()).flatMap(this::protectedPathsBelow));
    }

    /** A route that the release removes also leads to the new tasks, and therefore gets their new protected paths. */
    private Stream<Route> protectedPathsBelow(Route removed) {
        return next.stream()
                .filter(route -> restrictsAccess(route)
                        && find(route, old)
                                .filter(ServingRoutes::restrictsAccess)
                                .isEmpty())
                .filter(route -> route.port() == removed.port()
                        && !route.host().equals(removed.host())
                        && route.path().startsWith(removed.path() + "/"))
                .map(route -> protectedBy(onPathOf(route, removed), List.of(route)))
                .filter(route -> covering(route, old).equals(Optional.of(removed)));
    }

    private Stream<Route> ofOtherRevision() {
        List<Route> primary = promoted ? next : old;
        List<Route> served = primary().toList();
        return (promoted ? old : next)
                .stream()
                        .filter(route -> find(route, served).isEmpty())
                        .filter(route -> promoted
                                || route.options().protects()
                                        && covering(route, old).isPresent())
                        .map(route -> protectedBy(
                                promoted
                                        ? route
                                        : onPathOf(route, covering(route, old).orElseThrow()),
                                primary))
                        .map(route -> protectedBy(route, next))
                        // A host name has one certificate.
                        .map(route ->
                                served.stream().anyMatch(other -> other.host().equals(route.host()))
                                        ? with(route, Optional.empty(), route.options())
                                        : route);
    }

    /** Returns the route's form in the other revision, whose tasks may listen on another port. */
    Optional<Route> otherForm(Route route) {
        return find(route, promoted ? old : next);
    }

    private static Optional<Route> find(Route route, List<Route> routes) {
        return routes.stream()
                .filter(other -> other.address().equals(route.address()))
                .findFirst();
    }

    /** Returns the route that would receive the requests for the address. */
    static Optional<Route> covering(Route route, List<Route> routes) {
        return routes.stream()
                .filter(other ->
                        other.host().equals(route.host()) && (route.path() + "/").startsWith(other.path() + "/"))
                .max(Comparator.comparingInt(other -> other.path().length()));
    }

    /** Whether an old route sends the same requests to the same paths of the tasks, and no protected port is added. */
    private boolean reachesSamePaths(Route route) {
        return covering(route, old)
                .filter(serving ->
                        serving.redirect().isEmpty() && serving.strippedSegments() == route.strippedSegments())
                .filter(serving -> serving.port() == route.port()
                        || old.stream().noneMatch(other -> other.port() == route.port() && restrictsAccess(other)))
                .isPresent();
    }

    /** Other passwords and subnets must not open the old tasks. */
    private Route withOldAccess(Route route) {
        RouteOptions serving = covering(route, old).map(Route::options).orElse(RouteOptions.NONE);
        RouteOptions own = route.options();
        return with(
                route,
                route.tls(),
                new RouteOptions(
                        serving.authSecret().isEmpty() ? own.authSecret() : serving.authSecret(),
                        serving.allow().isEmpty() ? own.allow() : serving.allow(),
                        own.rateLimit(),
                        own.maxBody(),
                        own.sticky(),
                        own.hsts(),
                        own.logOff()));
    }

    static Route protectedBy(Route route, List<Route> revision) {
        RouteOptions other = covering(route, revision)
                .or(() -> revision.stream()
                        .findFirst()
                        .filter(any -> revision.stream().allMatch(ServingRoutes::restrictsAccess)))
                .map(Route::options)
                .orElse(RouteOptions.NONE);
        RouteOptions own = route.options();
        return with(
                route,
                route.tls(),
                new RouteOptions(
                        own.authSecret().isEmpty() ? other.authSecret() : own.authSecret(),
                        own.allow().isEmpty() ? other.allow() : own.allow(),
                        own.rateLimit() == 0 ? other.rateLimit() : own.rateLimit(),
                        own.maxBody() == 0 ? other.maxBody() : own.maxBody(),
                        own.sticky(),
                        own.hsts(),
                        own.logOff()));
    }

    static boolean restrictsAccess(Route route) {
        return !route.options().authSecret().isEmpty()
                || !route.options().allow().isEmpty();
    }

    /** The old tasks keep receiving the requests of a path that only the new revision protects. */
    static Route onPathOf(Route added, Route serving) {
        return new Route(
                serving.host(),
                added.path(),
                serving.port(),
                serving.h2c(),
                false,
                serving.redirect(),
                serving.tls(),
                serving.options(),
                serving.strippedSegments());
    }

    private static Route with(Route route, Optional<Tls> tls, RouteOptions options) {
        return new Route(
                route.host(),
                route.path(),
                route.port(),
                route.h2c(),
                route.stripPrefix(),
                route.redirect(),
                tls,
                options,
                route.parentSegments());
    }
}
