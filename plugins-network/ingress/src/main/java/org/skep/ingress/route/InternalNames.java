package org.skep.ingress.route;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.swarm.ServiceDefinition;
import org.skep.api.swarm.SwarmView;
import org.skep.api.text.Wildcards;

/** Limits the names that a restricted operator gets from the internal CA, which browsers trust for every name. */
public record InternalNames(SwarmView view) {

    /** A name that already uses the CA stays permitted. */
    public void check(ServiceDefinition service) {
        Set<String> kept = view.service(service.name())
                .map(stored -> of(stored.definition()))
                .orElse(Set.of());
        for (String host : of(service)) {
            if (!kept.contains(host) && !isPermitted(host)) {
                throw SkepException.user(
                        ErrorCodes.FORBIDDEN,
                        "service " + service.name() + ": only an admin can get a certificate for " + host
                                + " from the internal CA",
                        "set another tls for the route, or ask an admin to add the name to the setting"
                                + " internal-names of \"plugin set ingress\"");
            }
        }
    }

    private boolean isPermitted(String host) {
        return view.get(Site.TYPE, host)
                        .filter(site -> site.tls().equals(Tls.INTERNAL))
                        .isPresent()
                || Stream.of(view.setting(IngressSettings.INTERNAL_NAMES).split(","))
                        .anyMatch(pattern -> Wildcards.matches(pattern, host));
    }

    /** The {@code tls} of another service does not count, because the user may remove that service later. */
    private static Set<String> of(ServiceDefinition service) {
        List<Route> routes = RouteTable.parse(service);
        return routes.stream()
                .map(Route::host)
                .filter(host -> LimitedRoutes.tls(host, routes)
                        .orElse(Tls.defaultFor(host))
                        .equals(Tls.INTERNAL))
                .collect(Collectors.toSet());
    }
}
