package org.skep.ingress.drain;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.network.SwarmNetworks;
import org.skep.api.swarm.NodeResources;
import org.skep.api.swarm.Resource;
import org.skep.api.swarm.Watch;
import org.skep.ingress.route.Site;

/** Delays the stop signal of this node's routed tasks until the leader has published that they are idle. */
@Component(service = {})
public final class RoutedTaskDelay implements SwarmNetworks.StopDelay {

    private final NodeResources resources;
    private final SwarmNetworks networks;

    private volatile Set<String> routedServices = Set.of();
    private volatile Optional<RequestDrain> drain = Optional.empty();
    private List<Watch> watches;
    private SwarmNetworks.Follower registration;

    @Activate
    public RoutedTaskDelay(@Reference NodeResources resources, @Reference SwarmNetworks networks) {
        this.resources = resources;
        this.networks = networks;
    }

    @Activate
    void start() {
        watches = List.of(
                resources.watch(
                        Site.TYPE,
                        sites -> routedServices = sites.stream()
                                .flatMap(site -> site.value().bindings().stream())
                                .map(Site.Binding::serviceId)
                                .collect(Collectors.toSet())),
                resources.watch(
                        RequestDrain.TYPE,
                        all -> drain = all.stream().map(Resource::value).findFirst()));
        registration = networks.delayStops(this);
    }

    @Deactivate
    void close() {
        registration.close();
        watches.forEach(Watch::close);
    }

    @Override
    public Duration limit(String serviceId, String taskId) {
        return drain.filter(any -> routedServices.contains(serviceId))
                .map(current -> current.limit(serviceId, taskId))
                .orElse(Duration.ZERO);
    }
}
