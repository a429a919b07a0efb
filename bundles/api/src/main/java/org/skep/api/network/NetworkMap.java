package org.skep.api.network;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.api.runtime.PublishedPort;

/**
 * Who is where on the networks that span the swarm, as far as it matters to this host: a snapshot. What did not change
 * from one snapshot to the next is the same object.
 *
 * @param nodeId of this host
 * @param networks in which it takes part, by ID
 * @param hosts that take part in one of them, this one included, by node ID
 * @param services on one of them, by ID
 * @param tasks that can be reached on one of them, by ID
 */
public record NetworkMap(
        String nodeId,
        Map<String, SwarmNetwork> networks,
        Map<String, Host> hosts,
        Map<String, Service> services,
        Map<String, Task> tasks) {

    public static final NetworkMap EMPTY = new NetworkMap("", Map.of(), Map.of(), Map.of(), Map.of());

    /** Maps are taken as they are, and must not change any more. */
    public NetworkMap {}

    /**
     * A network.
     *
     * @param ingress whether it carries what comes to published ports
     * @param address of this host on it, in CIDR notation
     * @param dataPort UDP port on which hosts carry its packets to each other
     * @param containerRange addresses for containers of this host that are no tasks, in CIDR notation; empty if none may
     *     join. The network is to be there for them whether there are tasks or not.
     * @param ipv6Address this host's second address, on a network that has both kinds
     * @param ipv6ContainerRange second addresses for the same containers there
     */
    public record SwarmNetwork(
            NetworkDescription description,
            boolean ingress,
            String address,
            int dataPort,
            String containerRange,
            Optional<String> ipv6Address,
            String ipv6ContainerRange) {

        /** One of IPv4 alone. */
        public SwarmNetwork(
                NetworkDescription description, boolean ingress, String address, int dataPort, String containerRange) {
            this(description, ingress, address, dataPort, containerRange, Optional.empty(), "");
        }

        /** One for tasks only. */
        public SwarmNetwork(NetworkDescription description, boolean ingress, String address, int dataPort) {
            this(description, ingress, address, dataPort, "");
        }
    }

    /**
     * A host.
     *
     * @param dataAddress where it takes the packets of networks
     * @param addresses its own ones on networks, by network ID, in CIDR notation
     * @param publicKey WireGuard's, as {@code wg} shows it; empty if it has none
     * @param containerRanges where its containers that are no tasks are, by network ID, in CIDR notation
     * @param ipv6Addresses its second ones, on networks that have both kinds
     * @param ipv6ContainerRanges where the same containers have their second addresses there
     * @param down whether the managers have lost it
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

        /** One with addresses of IPv4 alone. */
        public Host(
                String nodeId,
                String hostname,
                String dataAddress,
                Map<String, String> addresses,
                String publicKey,
                Map<String, String> containerRanges) {
            this(nodeId, hostname, dataAddress, addresses, publicKey, containerRanges, Map.of(), Map.of(), false);
        }

        /** One that has only tasks. */
        public Host(
                String nodeId, String hostname, String dataAddress, Map<String, String> addresses, String publicKey) {
            this(nodeId, hostname, dataAddress, addresses, publicKey, Map.of());
        }
    }

    /**
     * A service.
     *
     * @param networks by ID; an attachment without address has no virtual one, and its tasks answer for it
     * @param ports published on every host
     * @param stack the name of its stack or compose project; empty if it has none
     */
    public record Service(
            String id, String name, Map<String, Attachment> networks, List<PublishedPort> ports, String stack) {

        /** A service that belongs to no stack. */
        public Service(String id, String name, Map<String, Attachment> networks, List<PublishedPort> ports) {
            this(id, name, networks, ports, "");
        }

        public Service {
            networks = Map.copyOf(networks);
            ports = List.copyOf(ports);
        }
    }

    /**
     * A task, or a container that has joined by itself.
     *
     * @param serviceId empty for such a container
     * @param name {@code SERVICE.SLOT.ID}, or the container's own
     * @param networks by ID
     * @param hostPorts ports that lead to it at the address of its host, where others cannot reach it otherwise
     * @param serving whether it is to get new connections: it runs, is healthy, and is to go on
     * @param nameServers that it asks for names which are not the swarm's; empty for those of its host
     * @param localGateway whether it is also on a network of its host, such as a bridge network, that is not internal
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
            boolean localGateway) {
        public Task {
            networks = Map.copyOf(networks);
            hostPorts = List.copyOf(hostPorts);
            nameServers = List.copyOf(nameServers);
        }

        /** A task that is only on networks that span the swarm. */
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
            this(id, serviceId, name, hostname, nodeId, networks, hostPorts, serving, nameServers, false);
        }

        /** One that asks the name servers of its host. */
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
     * A place on a network.
     *
     * @param address in CIDR notation
     * @param aliases further names there
     * @param ipv6Address the second one, on a network that has both kinds
     */
    public record Attachment(Optional<String> address, List<String> aliases, Optional<String> ipv6Address) {
        public Attachment {
            aliases = List.copyOf(aliases);
        }

        /** One with IPv4 alone. */
        public Attachment(Optional<String> address, List<String> aliases) {
            this(address, aliases, Optional.empty());
        }
    }
}
