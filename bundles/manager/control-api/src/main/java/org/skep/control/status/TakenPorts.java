package org.skep.control.status;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.skep.protocol.Node;
import org.skep.protocol.PortConfig;
import org.skep.protocol.PortConfig.PublishMode;
import org.skep.protocol.Service;
import org.skep.rules.placement.PublishedPorts;
import org.skep.rules.placement.PublishedPorts.Port;

/** Port conflicts: finds the routing mesh ports of a service that another program uses on some nodes. */
public final class TakenPorts {

    private TakenPorts() {}

    /** Returns one line for each conflicting port and node. */
    public static List<String> of(Service service, Collection<Node> nodes) {
        Set<Port> published = service.getEndpoint().getPortsList().stream()
                .filter(port -> port.getPublishMode() == PublishMode.INGRESS)
                .flatMap(port -> PublishedPorts.port(port).stream())
                .collect(Collectors.toSet());
        return nodes.stream()
                .sorted(Comparator.comparing(node -> node.getDescription().getHostname()))
                .flatMap(node -> node.getDescription().getNetworking().getPortsTakenList().stream()
                        .flatMap((PortConfig port) -> PublishedPorts.port(port).stream())
                        .filter(published::contains)
                        .map(port -> "port " + port + " is in use by another program on node "
                                + node.getDescription().getHostname()))
                .toList();
    }
}
