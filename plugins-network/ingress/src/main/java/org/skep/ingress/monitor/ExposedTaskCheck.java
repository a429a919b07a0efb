package org.skep.ingress.monitor;

import java.util.ArrayList;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.check.Finding;
import org.skep.api.check.SwarmCheck;
import org.skep.api.network.NetworkMap;
import org.skep.api.network.SwarmNetworks;
import org.skep.api.runtime.PublishedPort;
import org.skep.api.swarm.NodeInfo;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.ingress.route.RouteTable;

/** Finds protected routes whose tasks can also be reached without the proxy. */
@Component
public final class ExposedTaskCheck implements SwarmCheck {

    private final Swarm swarm;
    private final SwarmNetworks networks;

    @Activate
    public ExposedTaskCheck(@Reference Swarm swarm, @Reference SwarmNetworks networks) {
        this.swarm = swarm;
        this.networks = networks;
    }

    @Override
    public String name() {
        return "protected-routes";
    }

    @Override
    public List<Finding> run() {
        SwarmView view = swarm.localView();
        List<Finding> findings = new ArrayList<>();
        for (NetworkMap.Task task : networks.now().tasks().values()) {
            for (PublishedPort port : task.hostPorts()) {
                view.service(task.serviceId()).stream()
                        .flatMap(service -> RouteTable.parse(service.definition()).stream())
                        .filter(route -> route.options().protects() && route.port() == port.target())
                        .forEach(route -> findings.add(Finding.warning(
                                        "a task of the protected route " + route.address() + " listens on host port "
                                                + port.published(),
                                        "Clients that reach the port bypass the route's auth and allow options.",
                                        "Block the host's other ports in its firewall, or run the service on a Docker"
                                                + " node with overlay networks.")
                                .on(view.node(task.nodeId())
                                        .map(NodeInfo::hostname)
                                        .orElse(task.nodeId()))));
            }
        }
        return findings;
    }
}
