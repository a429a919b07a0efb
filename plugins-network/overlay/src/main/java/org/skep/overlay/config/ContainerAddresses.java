package org.skep.overlay.config;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The addresses of this host's standalone containers that the firewall rules need.
 *
 * @param macAddresses the MAC addresses that the engine assigned, by IP address. Other hosts send frames to the MAC
 *     address that is derived from the IPv4 address, so the rules replace that destination with the assigned MAC
 *     address.
 * @param proxiedPorts {@code ADDRESS . PROTOCOL . PORT} of all containers with host ports, tasks included. The engine's
 *     {@code docker-proxy} connects to these ports from the host.
 */
public record ContainerAddresses(
        Set<DnsClient> dnsClients, Map<String, String> macAddresses, Set<String> proxiedPorts) {

    public static final ContainerAddresses NONE = new ContainerAddresses(Set.of(), Map.of(), Set.of());

    public List<String> proxiedPorts(boolean ipv6) {
        return proxiedPorts.stream().filter(port -> port.contains(":") == ipv6).toList();
    }

    /** Returns the MAC addresses for one IP family. */
    public Map<String, String> macAddresses(boolean ipv6) {
        return macAddresses.entrySet().stream()
                .filter(entry -> entry.getKey().contains(":") == ipv6)
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    /**
     * A container on an overlay network whose DNS queries leave through another network.
     *
     * @param otherAddress the container's address on the other network
     * @param overlayAddress the container's address on the overlay network
     */
    public record DnsClient(String otherAddress, String overlayAddress) {}
}
