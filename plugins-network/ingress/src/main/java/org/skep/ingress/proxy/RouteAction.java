package org.skep.ingress.proxy;

import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.ingress.route.Route;
import org.skep.ingress.route.Site;

/**
 * What the proxy does with the requests of a route. The map of routes stores the action as
 * {@code BACKEND|STRIP|REDIRECT|ADDRESS|POOL}, with a hyphen for a missing field.
 *
 * @param pool identifies the service, ports and protocols; {@link #NONE} for a redirect and for the dashboard
 * @param redirect the target of a redirect, or {@link #NONE}
 */
record RouteAction(String address, String pool, int strippedSegments, String redirect) {

    static final String NONE = "-";

    static RouteAction of(Site.Binding binding) {
        Route route = binding.route();
        String targets = Stream.concat(Stream.of(route), binding.earlierRoutes().stream())
                .map(form -> ":" + form.port() + (form.h2c() ? ":h2c" : ""))
                .collect(Collectors.joining());
        String pool = route.port() == 0 ? NONE : binding.serviceId() + targets;
        return new RouteAction(
                route.address(),
                pool,
                route.strippedSegments(),
                route.redirect().isEmpty() ? NONE : route.redirect());
    }

    boolean hasPool() {
        return !pool.equals(NONE);
    }

    /** @param backends the name of each pool's backend */
    String toMapValue(Map<String, String> backends) {
        String otherBackend = redirect.equals(NONE) ? HaproxyConfig.DASHBOARD_BACKEND : NONE;
        return String.join(
                "|",
                backends.getOrDefault(pool, otherBackend),
                Integer.toString(strippedSegments),
                redirect,
                address,
                pool);
    }

    static String backendOf(String mapValue) {
        return mapValue.substring(0, mapValue.indexOf('|'));
    }

    static String poolOf(String mapValue) {
        return mapValue.substring(mapValue.lastIndexOf('|') + 1);
    }
}
