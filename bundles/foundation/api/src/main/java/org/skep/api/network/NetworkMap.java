package org.skep.api.network;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.api.runtime.PublishedPort;

/**
 * An immutable snapshot of the overlay network topology that is relevant to this host. Parts that did not change
 * between two snapshots are the same objects.
 *
 * @param nodeId this host's node ID
 * @param networks the networks that this host is attached to, by ID
 * @param hosts the hosts on those networks, including this one, by node ID
 * @param services the services on those networks, by ID
 * @param tasks the tasks that are reachable on those networks, by ID
 */
public record NetworkMap(
        String nodeId,
        Map<String, SwarmNetwork> networks,
        Map<String, Host> hosts,
        Map<String, Service> services,
        Map<String, Task> tasks) {

    public static final NetworkMap EMPTY = new NetworkMap("", Map.of(), Map.of(), Map.of(), Map.of());

    /** The maps are not copied, and must not be modified afterwards. */
    public NetworkMap {}

    /** Returns whether only hosts with WireGuard may send the traffic of routes and published ports to other hosts. */
    public boolean encryptsIngress() {
        return networks.values().stream()
                .anyMatch(network ->
                        network.ingress() && network.description().options().containsKey(NetworkOptions.ENCRYPTED));
    }

    /**
     * An overlay network.
     *
     * @param ingress whether this is the ingress network of the routing mesh
     * @param address this host's address on the network, in CIDR notation
     * @param dataPort the UDP port for the network's traffic between hosts
     * @param containerRange the address range for this host's standalone containers, in CIDR notation; empty if the
     *     network is not attachable. An attachable network must be set up even without tasks.
     * @param ipv6Address this host's IPv6 address on a dual-stack network
     * @param ipv6ContainerRange the IPv6 range for standalone containers on a dual-stack network
     */
    public record SwarmNetwork(
            NetworkDescription description,
            boolean ingress,
            String address,
            int dataPort,
            String containerRange,
            Optional<String> ipv6Address,
            String ipv6ContainerRange) {

        /** Creates an IPv4-only network. */
        public SwarmNetwork(
                NetworkDescription description, boolean ingress, String address, int dataPort, String containerRange) {
            this(description, ingress, address, dataPort, containerRange, Optional.empty(), "");
        }

        /** Creates an IPv4-only network that is not attachable. */
        public SwarmNetwork(NetworkDescription description, boolean ingress, String address, int dataPort) {
            this(description, ingress, address, dataPort, "");
        }
    }

    /**
     * A host on at least one overlay network.
     *
     * @param dataAddress the address at which the host receives overlay traffic
     * @param addresses the host's addresses in CIDR notation, by network ID
     * @param publicKey the host's WireGuard public key, in the format of {@code wg}; empty if the host has no key
     * @param containerRanges the ranges of the host's standalone containers in CIDR notation, by network ID
     * @param ipv6Addresses the host's IPv6 addresses on dual-stack networks
     * @param ipv6ContainerRanges the IPv6 ranges of the host's standalone containers on dual-stack networks
     * @param down whether the managers consider the host down
     */
    public record Host(
            String nodeId,
            String hostname,
            String dataAddress,
            Map<String, String> addresses,
            String publicKey,
            Map<String, String> containerRanges,
            Map<String, String> ipv6Addresses,
            Map<String, String> ipv6ContainerRanges,
            boolean down) {
        public Host {
            addresses = Map.copyOf(addresses);
            containerRanges = Map.copyOf(containerRanges);
            ipv6Addresses = Map.copyOf(ipv6Addresses);
            ipv6ContainerRanges = Map.copyOf(ipv6ContainerRanges);
        }

        /** Creates an IPv4-only host. */
        public Host(
                String nodeId,
                String hostname,
                String dataAddress,
                Map<String, String> addresses,
                String publicKey,
                Map<String, String> containerRanges) {
            this(nodeId, hostname, dataAddress, addresses, publicKey, containerRanges, Map.of(), Map.of(), false);
        }

        /** Creates an IPv4-only host without standalone containers. */
        public Host(
                String nodeId, String hostname, String dataAddress, Map<String, String> addresses, String publicKey) {
            this(nodeId, hostname, dataAddress, addresses, publicKey, Map.of());
        }
    }

    /**
     * A service on at least one overlay network.
     *
     * @param networks the service's attachments, by network ID. The address is the virtual IP; without a virtual IP,
     *     the service name resolves to the task addresses.
     * @param ports the ports that the service publishes through the routing mesh
     * @param stack the name of the service's stack or Compose project; empty if the service belongs to neither
     */
    public record Service(
            String id, String name, Map<String, Attachment> networks, List<PublishedPort> ports, String stack) {

        /** Creates a service that belongs to no stack. */
        public Service(String id, String name, Map<String, Attachment> networks, List<PublishedPort> ports) {
            this(id, name, networks, ports, "");
        }

        public Service {
            networks = Map.copyOf(networks);
            ports = List.copyOf(ports);
        }
    }

    /**
     * A task or a standalone container.
     *
     * @param serviceId empty for a standalone container
     * @param name {@code SERVICE.SLOT.ID}, or the container's name
     * @param networks the task's attachments, by network ID
     * @param hostPorts the host ports that forward to the task, if the task cannot be reached directly
     * @param serving whether the task should receive new connections, which requires that the task is running, healthy
     *     and not shutting down
     * @param nameServers the task's DNS servers for names outside the swarm; empty to use the host's DNS servers
     * @param localGateway whether the task is also on a host-local network, such as a bridge network, that is not
     *     internal
     * @param routePorts the ports that the service's HTTP routes named when the task was created
     */
    public record Task(
            String id,
            String serviceId,
            String name,
            String hostname,
            String nodeId,
            Map<String, Attachment> networks,
            List<PublishedPort> hostPorts,
            boolean serving,
            List<String> nameServers,
            boolean localGateway,
            List<Integer> routePorts) {
        public Task {
            routePorts = List.copyOf(routePorts);
            networks = Map.copyOf(networks);
            hostPorts = List.copyOf(hostPorts);
            nameServers = List.copyOf(nameServers);
        }

        /** Creates a task that is only on overlay networks. */
        public Task(
                String id,
                String serviceId,
                String name,
                String hostname,
                String nodeId,
                Map<String, Attachment> networks,
                List<PublishedPort> hostPorts,
                boolean serving,
                List<String> nameServers) {
            this(id, serviceId, name, hostname, nodeId, networks, hostPorts, serving, nameServers, false, List.of());
        }

        /** Creates a task that is only on overlay networks and uses its host's DNS servers. */
        public Task(
                String id,
                String serviceId,
                String name,
                String hostname,
                String nodeId,
                Map<String, Attachment> networks,
                List<PublishedPort> hostPorts,
                boolean serving) {
            this(id, serviceId, name, hostname, nodeId, networks, hostPorts, serving, List.of());
        }
    }

    /**
     * The attachment of a service or task to a network.
     *
     * @param address the address in CIDR notation
     * @param aliases additional DNS names on the network
     * @param ipv6Address the IPv6 address on a dual-stack network
     */
    public record Attachment(Optional<String> address, List<String> aliases, Optional<String> ipv6Address) {
        public Attachment {
            aliases = List.copyOf(aliases);
        }

        /** Creates an IPv4-only attachment. */
        public Attachment(Optional<String> address, List<String> aliases) {
            this(address, aliases, Optional.empty());
        }
    }
}
