package org.skep.overlay.config;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.skep.api.network.Cidr;
import org.skep.api.network.NetworkMap;
import org.skep.api.network.NetworkMap.Host;

/**
 * The inputs of this host's rules and interfaces, other than services and tasks.
 *
 * @param nodeId this node's ID
 * @param dataAddresses the data path addresses by node ID, without invalid ones
 * @param overlays the networks that are set up on this host
 * @param reservedPorts the published ports that this host has reserved
 * @param nameServers the engine's default DNS servers for containers
 * @param nameServerPort the port of this host's DNS server
 * @param containers this host's standalone containers
 */
public record DataPlaneConfig(
        String nodeId,
        Map<String, Host> hosts,
        Map<String, String> dataAddresses,
        List<OverlayNetwork> overlays,
        Set<IngressPort> reservedPorts,
        List<String> nameServers,
        int nameServerPort,
        ContainerAddresses containers) {

    public static DataPlaneConfig of(
            NetworkMap map,
            Collection<OverlayNetwork> overlays,
            Set<IngressPort> reservedPorts,
            List<String> nameServers,
            int nameServerPort,
            ContainerAddresses containers) {
        Map<String, String> dataAddresses = new HashMap<>();
        map.hosts()
                .forEach((id, host) -> Cidr.parseIpv4(host.dataAddress())
                        .ifPresent(address -> dataAddresses.put(id, address.hostAddress())));
        return new DataPlaneConfig(
                map.nodeId(),
                map.hosts(),
                dataAddresses,
                List.copyOf(overlays),
                reservedPorts,
                nameServers,
                nameServerPort,
                containers);
    }

    public Optional<OverlayNetwork> ingress() {
        return overlays.stream().filter(OverlayNetwork::ingress).findFirst();
    }

    /** Describes the addresses of hosts with which overlay networks cannot work. */
    public List<String> addressWarnings() {
        List<String> warnings = new ArrayList<>();
        for (Host host : hosts.values()) {
            Optional<Cidr> address = Cidr.parseIpv4(host.dataAddress());
            if (address.isEmpty() && !host.dataAddress().isEmpty()) {
                warnings.add("overlay networks do not reach node " + host.hostname() + ": its data path address "
                        + host.dataAddress() + " is not IPv4; join the node with an IPv4 --data-path-addr");
            }
            overlays.stream()
                    .filter(overlay -> address.filter(overlay.address().network()::contains)
                            .isPresent())
                    .forEach(overlay -> warnings.add("the subnet "
                            + overlay.address().network() + " of network "
                            + (overlay.ingress() ? "ingress" : overlay.name()) + " contains the address of node "
                            + host.hostname() + ", so tasks cannot reach the machines there; recreate the network"
                            + " with another --subnet"));
        }
        return warnings;
    }

    public boolean isLocal(String node) {
        return node.equals(nodeId);
    }
}
