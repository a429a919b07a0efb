package org.skep.ingress;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.swarm.LimitedChange;
import org.skep.api.swarm.ServiceDefinition;
import org.skep.api.swarm.ServiceExtension;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.ServiceOption;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.ingress.route.IngressSettings;
import org.skep.ingress.route.LimitedRoutes;
import org.skep.ingress.route.NodeProblem;
import org.skep.ingress.route.ProxySettings;
import org.skep.ingress.route.Route;
import org.skep.ingress.route.RouteParser;
import org.skep.ingress.route.RouteValidator;
import org.skep.ingress.route.TargetProbe;
import org.skep.ingress.status.RouteStatus;

/** Declares and validates the route option, and explains a service's routes. */
@Component(service = ServiceExtension.class)
public final class RouteExtension implements ServiceExtension {

    private final Swarm swarm;
    private final TargetProbe probe;

    @Activate
    public RouteExtension(@Reference Swarm swarm, @Reference TargetProbe probe) {
        this.swarm = swarm;
        this.probe = probe;
    }

    @Override
    public List<ServiceOption> options() {
        return List.of(Route.OPTION);
    }

    @Override
    public void validate(ServiceDefinition service, List<ServiceDefinition> others) {
        RouteValidator.check(service, others, swarm.localView());
    }

    @Override
    public void authorize(LimitedChange change) {
        LimitedRoutes.check(change, swarm.localView());
    }

    @Override
    public Set<Integer> taskPorts(ServiceDefinition service, ServiceOption option) {
        return service.values(option).stream()
                .map(RouteParser::parse)
                .filter(route -> route.redirect().isEmpty())
                .map(Route::port)
                .collect(Collectors.toSet());
    }

    @Override
    public Map<Integer, String> reservedPorts(List<ServiceDefinition> services) {
        SwarmView view = swarm.localView();
        // The change that removes the last route may publish the ports. The first route is checked by validate.
        boolean keepsRoutes = ProxySettings.of(view).isPresent()
                && (IngressSettings.dashboard(view).isPresent()
                        || services.stream().anyMatch(service -> service.option(Route.OPTION)
                                .isPresent()));
        Map<Integer, String> ports = new HashMap<>();
        if (keepsRoutes) {
            IngressSettings.ports(view).forEach(port -> ports.put(port, "HTTP routes"));
        }
        return ports;
    }

    @Override
    public List<String> explain(String serviceId) {
        SwarmView view = swarm.localView();
        Optional<String> name = view.service(serviceId)
                .filter(service ->
                        service.effectiveDefinition().option(Route.OPTION).isPresent())
                .map(ServiceInfo::name);
        if (name.isEmpty()) {
            return List.of();
        }
        List<String> lines = new ArrayList<>();
        TargetProbe ownRoutes = bindings -> probe.findClosed(bindings.stream()
                .filter(binding -> binding.serviceName().equals(name.get()))
                .toList());
        for (RouteStatus route : RouteStatus.all(view, ownRoutes)) {
            if (route.service().equals(name.get())) {
                lines.add("route " + route.address() + ": " + route.status());
            }
        }
        lines.addAll(NodeProblem.describeAll(view));
        return lines;
    }
}
