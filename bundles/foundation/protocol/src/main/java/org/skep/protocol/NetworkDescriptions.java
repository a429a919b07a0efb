package org.skep.protocol;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.skep.api.network.NetworkDescription;
import org.skep.api.network.NetworkOptions;

/** Converts network objects to the descriptions that network drivers use. */
public final class NetworkDescriptions {

    private NetworkDescriptions() {}

    /** Describes the network as specified, without allocated addresses. */
    public static NetworkDescription of(Network network) {
        NetworkSpec spec = network.getSpec();
        Map<String, String> options = new HashMap<>(spec.getDriverConfig().getOptionsMap());
        if (spec.hasNetwork()) {
            options.put(NetworkOptions.CONFIG_FROM, spec.getNetwork());
        }
        return new NetworkDescription(
                network.getId(),
                spec.getAnnotations().getName(),
                options,
                spec.getAnnotations().getLabelsMap(),
                spec.getIpam().getConfigsList().stream()
                        .map(ipamConfig -> new NetworkDescription.Subnet(
                                ipamConfig.getSubnet(), ipamConfig.getRange(), ipamConfig.getGateway()))
                        .toList(),
                spec.getInternal(),
                spec.getIpv6Enabled());
    }

    /** A network with a configuration on each host is a LAN. A task sends its replies to a LAN directly, so they bypass the address translation of a published port. */
    public static Optional<String> portWarning(NetworkSpec network, ServiceSpec service) {
        return network.hasNetwork() && service.getEndpoint().getPortsCount() > 0
                ? Optional.of("clients on network " + network.getAnnotations().getName()
                        + " cannot use the published ports of service "
                        + service.getAnnotations().getName() + "; they must use the addresses of its tasks")
                : Optional.empty();
    }
}
