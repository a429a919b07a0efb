package org.skep.ingress.route;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.skep.api.swarm.SwarmView;

/** Keeps the {@code tls} of a host name for the other stacks when the service that has set the key leaves. */
record SharedTls(SwarmView view) {

    /** Returns the site with its dependents, and with the stored value if the dependents still use that value. */
    Site apply(Site site) {
        List<String> services = site.bindings().stream()
                .map(Site.Binding::serviceName)
                .distinct()
                .toList();
        List<Optional<String>> stacks =
                servicesWithKey(site).stream().map(this::stackOf).toList();
        if (!stacks.isEmpty()) {
            List<String> dependents = services.stream()
                    .filter(service -> !stacks.contains(stackOf(service)))
                    .toList();
            return new Site(site.host(), site.tls(), site.bindings(), dependents);
        }
        return view.get(Site.TYPE, site.host())
                .filter(stored -> !Collections.disjoint(stored.tlsDependents(), services))
                // A service that keeps its route and removes the key requests the default.
                .filter(stored -> Collections.disjoint(servicesWithKey(stored), services))
                .map(stored -> new Site(site.host(), stored.tls(), site.bindings(), services))
                .orElse(site);
    }

    private static List<String> servicesWithKey(Site site) {
        return site.bindings().stream()
                .filter(binding -> !binding.dashboard() && binding.route().tls().isPresent())
                .map(Site.Binding::serviceName)
                .toList();
    }

    private Optional<String> stackOf(String service) {
        return view.service(service).flatMap(found -> found.definition().stack());
    }
}
