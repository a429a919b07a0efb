package org.skep.control.server.service;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.skep.api.network.PredefinedNetworks;
import org.skep.control.status.TakenPorts;
import org.skep.protocol.EndpointSpec.ResolutionMode;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkAttachmentConfig;
import org.skep.protocol.PortConfig;
import org.skep.protocol.PortConfig.PublishMode;
import org.skep.protocol.Service;
import org.skep.protocol.TaskPorts;
import org.skep.rules.placement.PublishedPorts;
import org.skep.store.View;

/** Describes the ports and networks on which a running service is reachable, for {@code service explain}. */
record ServiceEndpointExplainer(View view, Service service) {

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        for (PortConfig port : service.getEndpoint().getPortsList()) {
            PublishedPorts.port(port)
                    .map(number -> "publishes port " + number + " on " + describeHosts(port))
                    .ifPresent(lines::add);
        }
        // Report the published ports that are already in use on a node.
        lines.addAll(TakenPorts.of(service, view.nodes().all()));
        if (lines.isEmpty() && !TaskPorts.any(service.getSpec().getAnnotations())) {
            lines.add("publishes no port, so clients outside the swarm need a route");
        }
        List<String> networks = service.getSpec().getTask().getNetworksList().stream()
                .flatMap(attachment -> describeAttachment(attachment).stream())
                .toList();
        lines.addAll(
                networks.isEmpty() ? List.of("is not attached to a network that other services can use") : networks);
        return lines;
    }

    private static String describeHosts(PortConfig port) {
        if (port.getPublishMode() == PublishMode.INGRESS) {
            return "every node";
        }
        return "the nodes where it runs"
                + (port.getHostIp().isEmpty() ? " (mode=host)" : ", only at the address " + port.getHostIp());
    }

    private Optional<String> describeAttachment(NetworkAttachmentConfig attachment) {
        return view.networks()
                .get(attachment.getTarget())
                .filter(network -> !network.getSpec().getAnnotations().containsLabels(PredefinedNetworks.LABEL))
                .map(network -> isOnlyService(network)
                        ? "no other service is on network " + Names.of(network)
                        : "services on network " + Names.of(network) + " reach it as " + Names.of(service)
                                + networkCaveat(network));
    }

    private boolean isOnlyService(Network network) {
        return view.services().all().stream()
                .filter(other -> !other.getId().equals(service.getId()))
                .flatMap(other -> other.getSpec().getTask().getNetworksList().stream())
                .noneMatch(other -> other.getTarget().equals(network.getId()));
    }

    private String networkCaveat(Network network) {
        if (!network.getSpansSwarm()) {
            return " if they are on the same node";
        }
        return service.getSpec().getEndpoint().getMode() == ResolutionMode.DNSRR
                ? ", by the addresses of its tasks (endpoint mode dnsrr)"
                : "";
    }
}
