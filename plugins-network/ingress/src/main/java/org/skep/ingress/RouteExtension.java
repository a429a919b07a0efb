package org.skep.ingress;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.monitor.History;
import org.skep.api.monitor.Unit;
import org.skep.api.swarm.Index;
import org.skep.api.swarm.LimitedChange;
import org.skep.api.swarm.ReleaseInfo;
import org.skep.api.swarm.ServiceDefinition;
import org.skep.api.swarm.ServiceExtension;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.ServiceOption;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.ingress.route.IngressSettings;
import org.skep.ingress.route.InternalNames;
import org.skep.ingress.route.LimitedRoutes;
import org.skep.ingress.route.NodeProblem;
import org.skep.ingress.route.PasswordChange;
import org.skep.ingress.route.ProxySettings;
import org.skep.ingress.route.Route;
import org.skep.ingress.route.RouteParser;
import org.skep.ingress.route.RouteTable;
import org.skep.ingress.route.RouteValidator;
import org.skep.ingress.route.TargetProbe;
import org.skep.ingress.status.RouteStatus;
import org.skep.ingress.status.TrafficHistory;
import org.skep.ingress.text.Texts;

/** Declares and validates the route option, and explains a service's routes. */
@Component(service = ServiceExtension.class)
public final class RouteExtension implements ServiceExtension {

    private static final ServiceOption CANARY = ServiceOption.value("update.canary", "COUNT", "");
    private static final Index<ServiceDefinition> ROUTED =
            Index.matching(service -> service.option(Route.OPTION).isPresent());

    private final Swarm swarm;
    private final TargetProbe probe;
    private final AtomicReference<History> history = new AtomicReference<>();

    @Activate
    public RouteExtension(@Reference Swarm swarm, @Reference TargetProbe probe) {
        this.swarm = swarm;
        this.probe = probe;
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    public void bindHistory(History service) {
        history.set(service);
    }

    public void unbindHistory(History service) {
        history.compareAndSet(service, null);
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
    public void authorizeRestricted(ServiceDefinition service) {
        new InternalNames(swarm.localView()).check(service);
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
                        || ROUTED.on(services).stream().findAny().isPresent());
        Map<Integer, String> ports = new HashMap<>();
        if (keepsRoutes) {
            IngressSettings.ports(view).forEach(port -> ports.put(port, "HTTP routes"));
        }
        return ports;
    }

    @Override
    public List<String> warnings(ServiceDefinition service) {
        try {
            // The local state may still lack a secret of the same deploy.
            SwarmView view = swarm.view();
            return Stream.concat(
                            RouteTable.parse(service).stream()
                                    .flatMap(route -> RouteStatus.warnings(view, route).stream()),
                            passwordWarnings(view, service))
                    .toList();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return List.of();
        }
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
        RouteTable table = RouteTable.of(view);
        for (RouteStatus route : RouteStatus.all(view, table, ownRoutes)) {
            if (route.service().equals(name.get())) {
                lines.add("route " + route.address() + ": " + describe(route));
            }
        }
        lines.addAll(
                RouteStatus.warnings(view, table, binding -> binding.serviceId().equals(serviceId)));
        lines.addAll(NodeProblem.describeAll(view));
        return lines;
    }

    private static Stream<String> passwordWarnings(SwarmView view, ServiceDefinition service) {
        List<ReleaseInfo> releases = service.stack().map(view::releases).orElse(List.of());
        boolean canaries = !service.option(CANARY).orElse("0").equals("0");
        return view.service(service.name()).stream()
                .flatMap(stored -> RouteTable.parse(stored.effectiveDefinition()).stream())
                .map(route -> route.options().authSecret())
                .distinct()
                .filter(secret -> !secret.isEmpty() && PasswordChange.precedesSuccess(view, secret, releases, canaries))
                .map(secret -> "service " + service.name() + ": the changed password list " + secret
                        + " also applies to the old tasks, and stays after \"service rollback\"; to undo a deploy's change of the list, run \"stack rollback "
                        + service.stack().orElseThrow() + "\"");
    }

    private String describe(RouteStatus route) {
        return describeFailure(route.address())
                .filter(failure -> !route.target().isEmpty())
                .map(failure -> route.status().equals(RouteStatus.READY) ? failure : route.status() + "; " + failure)
                .orElse(route.status());
    }

    private Optional<String> describeFailure(String route) {
        return Optional.ofNullable(history.get())
                .map(TrafficHistory.ofRoute(route)::current)
                .flatMap(traffic -> traffic.failingSince()
                        .map(since -> "requests are failing since " + Texts.time(since)
                                + ", currently " + Unit.PERCENT.format(traffic.errorPercent()) + "; see \"route logs "
                                + route + "\""));
    }
}
