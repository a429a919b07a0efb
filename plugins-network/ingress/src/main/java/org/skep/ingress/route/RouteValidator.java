package org.skep.ingress.route;

import java.util.List;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.api.swarm.Index;
import org.skep.api.swarm.Indexed;
import org.skep.api.swarm.ServiceDefinition;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.SwarmView;

/** Checks new routes against the other services and the settings. */
public final class RouteValidator {

    private static final Index<ServiceDefinition> BY_HOST = Index.of(RouteTable::hosts);
    private static final Index<ServiceDefinition> BY_PORT =
            Index.of(service -> service.publishedPorts().stream().map(String::valueOf));

    private RouteValidator() {}

    public static void check(ServiceDefinition service, List<ServiceDefinition> others, SwarmView view) {
        checkMode(service);
        Indexed<ServiceDefinition> byHost = BY_HOST.on(others);
        List<String> hosts = RouteTable.hosts(service).distinct().toList();
        // The dashboard may have one more host name.
        boolean mayReachLimit = byHost.keys().size() + hosts.size() + 1 > SiteBuilder.MAX_HOSTS;
        SiteBuilder sites = sitesOf(
                mayReachLimit
                        ? others
                        : hosts.stream().flatMap(byHost::get).distinct().toList(),
                IngressSettings.dashboard(view));
        for (String text : service.values(Route.OPTION)) {
            Route route = RouteParser.parse(text);
            sites.add(new Site.Binding("", service.name(), route));
            view.get(Site.TYPE, route.host()).ifPresent(site -> checkKeepsTls(service.name(), route, site, others));
        }
        checkPorts(IngressSettings.ports(view), List.of(service));
        // From the first route on, the ports are reserved.
        if (ProxySettings.of(view).isEmpty()) {
            List<Integer> ports = IngressSettings.ports(view);
            checkPorts(
                    ports,
                    ports.stream()
                            .map(String::valueOf)
                            .flatMap(BY_PORT.on(others)::get)
                            .toList());
        }
    }

    /** A service that joins a running site must not replace or remove the site's certificate. */
    private static void checkKeepsTls(String serviceName, Route route, Site site, List<ServiceDefinition> others) {
        List<String> owners =
                site.bindings().stream().map(Site.Binding::serviceName).toList();
        if (route.tls().orElse(site.tls()).equals(site.tls()) || owners.contains(serviceName)) {
            return;
        }
        for (ServiceDefinition other : others) {
            if (owners.contains(other.name())) {
                throw SiteBuilder.tlsConflict(site.host(), site.tls(), "service " + other.name());
            }
        }
    }

    public static void checkDashboard(Route route, SwarmView view) {
        List<ServiceDefinition> services = definitions(view);
        sitesOf(services, Optional.empty()).addDashboard(route);
        checkPorts(IngressSettings.ports(view), services);
    }

    static void checkMode(ServiceDefinition service) {
        if (service.job()) {
            throw SkepException.user("INVALID_ROUTE", "a job cannot have routes", "use a replicated or global service");
        }
    }

    /** Checks that no service publishes one of the proxy's ports. */
    public static void checkPorts(List<Integer> ports, List<ServiceDefinition> services) {
        for (ServiceDefinition service : services) {
            for (int port : service.publishedPorts()) {
                if (ports.contains(port)) {
                    throw SkepException.state(
                            "PORT_CONFLICT",
                            "HTTP routes require port " + port + ", but service " + service.name() + " publishes it",
                            "publish another port, or change the ports of routes with \"plugin set ingress\"");
                }
            }
        }
    }

    public static List<ServiceDefinition> definitions(SwarmView view) {
        return view.services().stream().map(ServiceInfo::definition).toList();
    }

    private static SiteBuilder sitesOf(List<ServiceDefinition> services, Optional<Route> dashboard) {
        SiteBuilder sites = new SiteBuilder();
        dashboard.ifPresent(sites::addDashboard);
        for (ServiceDefinition service : services) {
            for (String text : service.values(Route.OPTION)) {
                try {
                    sites.add(new Site.Binding("", service.name(), RouteParser.parse(text)));
                } catch (SkepException e) {
                    // The route is not served, so the route cannot conflict with a new route.
                }
            }
        }
        return sites;
    }
}
