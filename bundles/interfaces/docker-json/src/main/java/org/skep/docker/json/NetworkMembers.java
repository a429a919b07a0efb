package org.skep.docker.json;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.protocol.IPAMConfig;
import org.skep.protocol.JoinedContainer;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkAttachment;
import org.skep.protocol.Node;
import org.skep.protocol.PortConfig;
import org.skep.protocol.PortConfig.PublishMode;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.TaskState;

/** Builds the Containers, Peers and Services fields of a swarm network's inspect response. */
public final class NetworkMembers {

    private final Network network;
    private final Map<String, Node> nodes;
    private final List<Task> tasks;

    /** @param tasks the tasks of all nodes; for {@link #seenFrom}, the tasks of the given node are enough */
    public NetworkMembers(Network network, List<Node> nodes, List<Task> tasks) {
        this.network = network;
        this.nodes = nodes.stream().collect(Collectors.toMap(Node::getId, Function.identity()));
        this.tasks = tasks.stream()
                .filter(task -> task.getStatus().getState() == TaskState.RUNNING)
                .filter(task -> task.getNetworksList().stream()
                        .anyMatch(attachment -> attachment.getNetwork().getId().equals(network.getId())))
                .toList();
    }

    /** Returns the network with its peers and the containers on the given node. */
    public Tree seenFrom(String nodeId) {
        return NetworkTree.of(withGateways(nodes.getOrDefault(nodeId, Node.getDefaultInstance())))
                .put("Containers", containers(nodeId))
                .some("Peers", peers());
    }

    /**
     * Returns the network with the node's address on that network as the gateway, because each node is the gateway for
     * its containers. A gateway that the user configured is shown unchanged.
     */
    private Network withGateways(Node host) {
        Set<String> configured = network.getSpec().getIpam().getConfigsList().stream()
                .map(IPAMConfig::getGateway)
                .collect(Collectors.toSet());
        Network.Builder builder = network.toBuilder();
        for (IPAMConfig.Builder subnet : builder.getIpamBuilder().getConfigsBuilderList()) {
            if (!configured.contains(subnet.getGateway())) {
                address(network, host.getAttachmentsList(), subnet.getSubnet().contains(":"))
                        .ifPresent(address -> subnet.setGateway(withoutPrefixLength(address)));
            }
        }
        return network.hasIpam() ? builder.build() : network;
    }

    private static Optional<String> address(Network network, List<NetworkAttachment> attachments, boolean ipv6) {
        return attachments.stream()
                .filter(attachment -> attachment.getNetwork().getId().equals(network.getId()))
                .flatMap(attachment -> attachment.getAddressesList().stream())
                .filter(address -> address.contains(":") == ipv6)
                .findFirst();
    }

    private String address(Task task) {
        return address(network, task.getNetworksList(), /* ipv6= */ false).orElse("");
    }

    private String ipv6(Task task) {
        return address(network, task.getNetworksList(), /* ipv6= */ true).orElse("");
    }

    /** Returns the nodes that are attached to the network. */
    private List<Object> peers() {
        return nodes.values().stream()
                .filter(node -> address(network, node.getAttachmentsList(), /* ipv6= */ false)
                        .isPresent())
                .sorted(Comparator.comparing(node -> node.getDescription().getHostname()))
                .<Object>map(node -> new Tree()
                        .put("Name", node.getDescription().getHostname())
                        .put("IP", dataAddress(node))
                        .build())
                .toList();
    }

    private static String dataAddress(Node node) {
        String reported = node.getDescription().getNetworking().getDataAddress();
        return reported.isEmpty() ? node.getStatus().getAddr() : reported;
    }

    private Map<String, Object> containers(String nodeId) {
        Map<String, Object> all = new TreeMap<>();
        tasks.stream()
                .filter(task -> task.getNodeId().equals(nodeId))
                .forEach(task -> all.put(
                        task.getStatus().getContainer().getContainerId(),
                        container(TaskNames.full(task), task.getId(), address(task), ipv6(task))));
        standaloneContainers(nodes.getOrDefault(nodeId, Node.getDefaultInstance()))
                .forEach(container -> all.put(
                        container.getId(),
                        container(
                                container.getName(),
                                container.getId(),
                                address(container),
                                container.getNetworksOrThrow(network.getId()).getIpv6Address())));
        return all;
    }

    private static Map<String, Object> container(String name, String endpointId, String address, String ipv6) {
        return new Tree()
                .put("Name", name)
                .put("EndpointID", endpointId)
                .put("MacAddress", macAddress(address))
                .put("IPv4Address", address)
                .put("IPv6Address", ipv6)
                .build();
    }

    /** Returns a node's standalone containers on the network. */
    private Stream<JoinedContainer> standaloneContainers(Node node) {
        return node.getDescription().getNetworking().getContainersList().stream()
                .filter(container -> container.containsNetworks(network.getId()));
    }

    private String address(JoinedContainer container) {
        return container.getNetworksOrThrow(network.getId()).getAddress();
    }

    /**
     * Derives the MAC address from an overlay IPv4 address. Returns an empty string if there is no IP address, which is
     * the case on networks other than overlays, where only the host's engine has the addresses.
     */
    private static String macAddress(String address) {
        if (address.isEmpty()) {
            return "";
        }
        return Stream.of(withoutPrefixLength(address).split("\\."))
                .map(part -> String.format("%02x", Integer.parseInt(part)))
                .collect(Collectors.joining(":", "02:42:", ""));
    }

    /**
     * Returns the services on the network with their tasks. As in Docker, standalone containers appear under an empty
     * name.
     */
    public Map<String, Object> services(List<Service> allServices) {
        Map<String, Object> services = servicesByName(allServices);
        List<Object> standaloneMembers = nodes.values().stream()
                .flatMap(node -> standaloneContainers(node)
                        .<Object>map(
                                container -> member(container.getName(), container.getId(), address(container), node)))
                .toList();
        if (!standaloneMembers.isEmpty()) {
            services.put("", service("", List.of(), standaloneMembers));
        }
        return services;
    }

    private static Map<String, Object> service(String virtualIpAddress, List<String> ports, List<Object> members) {
        return new Tree()
                .put("VIP", virtualIpAddress)
                .put("Ports", ports)
                .put("LocalLBIndex", 0)
                .put("Tasks", members)
                .build();
    }

    private Map<String, Object> servicesByName(List<Service> allServices) {
        return allServices.stream()
                .filter(this::isAttached)
                .collect(Collectors.toMap(
                        service -> service.getSpec().getAnnotations().getName(),
                        service -> service(
                                virtualIp(service),
                                ports(service).map(NetworkMembers::formatPort).toList(),
                                tasks.stream()
                                        .filter(task -> task.getServiceId().equals(service.getId()))
                                        .<Object>map(this::task)
                                        .toList()),
                        (one, other) -> one,
                        TreeMap::new));
    }

    private boolean isAttached(Service service) {
        return network.getSpec().getIngress()
                ? ports(service).findAny().isPresent()
                : service.getSpec().getTask().getNetworksList().stream()
                        .anyMatch(attachment -> attachment.getTarget().equals(network.getId()));
    }

    /** Returns the service's routing mesh ports if this is the ingress network, and no ports otherwise. */
    private Stream<PortConfig> ports(Service service) {
        return service.getEndpoint().getPortsList().stream()
                .filter(port -> network.getSpec().getIngress())
                .filter(port -> port.getPublishMode() == PublishMode.INGRESS);
    }

    private static String formatPort(PortConfig port) {
        return "Target: " + port.getTargetPort() + ", Publish: " + port.getPublishedPort();
    }

    private String virtualIp(Service service) {
        return service.getEndpoint().getVirtualIpsList().stream()
                .filter(vip -> vip.getNetworkId().equals(network.getId()))
                .map(vip -> withoutPrefixLength(vip.getAddr()))
                .findFirst()
                .orElse("");
    }

    private Map<String, Object> task(Task task) {
        Node node = nodes.getOrDefault(task.getNodeId(), Node.getDefaultInstance());
        return member(TaskNames.full(task), task.getId(), address(task), node);
    }

    private static Map<String, Object> member(String name, String endpointId, String address, Node node) {
        return new Tree()
                .put("Name", name)
                .put("EndpointID", endpointId)
                .put("EndpointIP", withoutPrefixLength(address))
                .put("Info", new Tree().put("Host IP", dataAddress(node)).build())
                .build();
    }

    private static String withoutPrefixLength(String address) {
        return address.replaceFirst("/.*", "");
    }
}
