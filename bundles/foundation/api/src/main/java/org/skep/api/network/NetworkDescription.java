package org.skep.api.network;

import java.util.List;
import java.util.Map;

/**
 * A network, as a driver sees it.
 *
 * @param options the driver options
 * @param subnets the requested address ranges; empty lets the driver choose
 * @param internal whether the network has no external connectivity
 * @param ipv6 whether IPv6 is enabled
 */
public record NetworkDescription(
        String id,
        String name,
        Map<String, String> options,
        Map<String, String> labels,
        List<Subnet> subnets,
        boolean internal,
        boolean ipv6) {
    public NetworkDescription {
        options = Map.copyOf(options);
        labels = Map.copyOf(labels);
        subnets = List.copyOf(subnets);
    }

    /**
     * An address range of a network.
     *
     * @param cidr the subnet, such as {@code 10.1.0.0/24}
     * @param range the part of the subnet to allocate addresses from, in CIDR notation; empty for the whole subnet
     * @param gateway the gateway address; empty lets the driver choose
     */
    public record Subnet(String cidr, String range, String gateway) {}
}
