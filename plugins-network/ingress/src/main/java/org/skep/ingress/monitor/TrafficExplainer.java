package org.skep.ingress.monitor;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.monitor.History;
import org.skep.api.monitor.Unit;
import org.skep.api.swarm.ServiceExtension;
import org.skep.api.swarm.ServiceOption;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.ingress.route.Site;
import org.skep.ingress.status.RouteStatus;
import org.skep.ingress.status.TrafficHistory;
import org.skep.ingress.text.Texts;

/** Adds the failing requests of a service's routes to {@code service explain}. */
@Component(service = ServiceExtension.class)
public final class TrafficExplainer implements ServiceExtension {

    private final Swarm swarm;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile History history;

    @Activate
    public TrafficExplainer(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public List<ServiceOption> options() {
        return List.of();
    }

    @Override
    public List<String> explain(String serviceId) {
        SwarmView view = swarm.localView();
        Predicate<Site.Binding> own = binding -> binding.serviceId().equals(serviceId);
        Stream<String> failures = Site.stored(view).stream()
                .flatMap(site -> site.bindings().stream())
                .filter(own)
                .flatMap(binding -> describeFailure(binding.route().address()).stream());
        return Stream.concat(failures, RouteStatus.warnings(view, own).stream()).toList();
    }

    private Optional<String> describeFailure(String route) {
        return Optional.ofNullable(history)
                .map(TrafficHistory.ofRoute(route)::current)
                .flatMap(traffic -> traffic.failingSince()
                        .map(since -> "route " + route + ": requests are failing since " + Texts.time(since)
                                + ", currently " + Unit.PERCENT.format(traffic.errorPercent()) + "; see \"route logs "
                                + route + "\""));
    }
}
