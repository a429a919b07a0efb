package org.skep.control.server.network;

import java.util.Locale;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.control.server.ManagerDriverRegistry;
import org.skep.control.support.ControlErrors;
import org.skep.protocol.PortConfig;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.TaskPorts;
import org.skep.rules.IngressNetworks;
import org.skep.store.View;

/** Checks that the swarm can publish a service's ports through the routing mesh, and serve its HTTP routes. */
public record RoutingMeshValidator(ManagerDriverRegistry drivers) {

    static Optional<PortConfig> firstIngressPort(ServiceSpec spec) {
        return spec.getEndpoint().getPortsList().stream()
                .filter(port -> port.getPublishMode() == PortConfig.PublishMode.INGRESS)
                .findFirst();
    }

    /**
     * Checks a service only when it starts to publish ingress ports, or has a route to a new port. A service that
     * already publishes an ingress port can still be updated if the driver is unavailable.
     */
    public void check(ServiceSpec before, ServiceSpec after, View view) {
        if (TaskPorts.added(before.getAnnotations(), after.getAnnotations())) {
            requireIngressNetwork(view);
        }
        Optional<PortConfig> requested = firstIngressPort(after);
        if (requested.isEmpty() || firstIngressPort(before).isPresent()) {
            return;
        }
        if (!drivers.supportsRoutingMesh()) {
            throw ControlErrors.notSupported(
                    "publishing port " + requested.get().getTargetPort() + " through the routing mesh",
                    "use --publish " + hostModeFlag(requested.get()));
        }
        requireIngressNetwork(view);
    }

    private static void requireIngressNetwork(View view) {
        if (IngressNetworks.find(view).isEmpty()) {
            throw SkepException.state(
                    "NO_INGRESS_NETWORK",
                    "service needs ingress network, but no ingress network is present",
                    "create one with \"network create --ingress -d overlay ingress\"");
        }
    }

    private static String hostModeFlag(PortConfig port) {
        return "mode=host," + (port.getPublishedPort() == 0 ? "" : "published=" + port.getPublishedPort() + ",")
                + "target=" + port.getTargetPort()
                + (port.getProtocol() == PortConfig.Protocol.TCP
                        ? ""
                        : ",protocol=" + port.getProtocol().name().toLowerCase(Locale.ROOT));
    }
}
