package org.skep.agent.network;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.api.network.NetworkDescription;
import org.skep.api.network.NetworkMap;
import org.skep.api.network.NetworkMap.Attachment;
import org.skep.api.network.NetworkOptions;
import org.skep.api.network.SwarmNetworks;
import org.skep.api.runtime.PublishedPort;
import org.skep.protocol.Assignment;
import org.skep.protocol.IPAMConfig;
import org.skep.protocol.JoinedContainer;
import org.skep.protocol.Network;
import org.skep.protocol.PortConfig;
import org.skep.protocol.network.Attached;
import org.skep.protocol.network.HostNetwork;
import org.skep.protocol.network.HostPeer;
import org.skep.protocol.network.NamedService;
import org.skep.protocol.network.NamedTask;

/** Converts between the protobuf network messages and the types of the network driver API. */
public final class NetworkMapper {

    private NetworkMapper() {}

    /** Describes a network, including its allocated subnets and driver state. */
    public static NetworkDescription toDescription(Network network) {
        Map<String, String> options =
                new HashMap<>(network.getSpec().getDriverConfig().getOptionsMap());
        options.putAll(network.getDriverState().getOptionsMap());
        if (network.getSpec().hasNetwork()) {
            options.put(NetworkOptions.CONFIG_FROM, network.getSpec().getNetwork());
        }
        List<NetworkDescription.Subnet> subnets = new ArrayList<>();
        for (IPAMConfig config : network.getIpam().getConfigsList()) {
            subnets.add(new NetworkDescription.Subnet(config.getSubnet(), config.getRange(), config.getGateway()));
        }
        return new NetworkDescription(
                network.getId(),
                network.getSpec().getAnnotations().getName(),
                options,
                network.getSpec().getAnnotations().getLabelsMap(),
                subnets,
                network.getSpec().getInternal(),
                network.getSpec().getIpv6Enabled());
    }

    /**
     * Converts a standalone container, as reported by a network driver, to the protobuf message that is sent to
     * managers.
     */
    static JoinedContainer container(SwarmNetworks.JoinedContainer container) {
        JoinedContainer.Builder message = JoinedContainer.newBuilder()
                .setId(container.id())
                .setName(container.name())
                .setHostname(container.hostname());
        container
                .networks()
                .forEach((network, attachment) -> message.putNetworks(
                        network,
                        JoinedContainer.Place.newBuilder()
                                .setAddress(attachment.address().orElse(""))
                                .setIpv6Address(attachment.ipv6Address().orElse(""))
                                .addAllAliases(attachment.aliases())
                                .build()));
        return message.build();
    }

    static Optional<NetworkMap.SwarmNetwork> network(Assignment assignment) {
        if (!assignment.hasNetwork()) {
            return Optional.empty();
        }
        HostNetwork message = assignment.getNetwork();
        return Optional.of(new NetworkMap.SwarmNetwork(
                toDescription(message.getNetwork()),
                message.getNetwork().getSpec().getIngress(),
                message.getAddress(),
                message.getDataPort(),
                message.getContainerRange(),
                nonEmpty(message.getIpv6Address()),
                message.getIpv6ContainerRange()));
    }

    static Optional<NetworkMap.Host> host(Assignment assignment) {
        if (!assignment.hasPeer()) {
            return Optional.empty();
        }
        HostPeer message = assignment.getPeer();
        return Optional.of(new NetworkMap.Host(
                message.getNodeId(),
                message.getHostname(),
                message.getDataAddress(),
                message.getAddressesMap(),
                message.getPublicKey(),
                message.getContainerRangesMap(),
                message.getIpv6AddressesMap(),
                message.getIpv6ContainerRangesMap(),
                message.getDown()));
    }

    static Optional<NetworkMap.Service> service(Assignment assignment) {
        if (!assignment.hasNamedService()) {
            return Optional.empty();
        }
        NamedService message = assignment.getNamedService();
        return Optional.of(new NetworkMap.Service(
                message.getId(),
                message.getName(),
                attachments(message.getNetworksMap()),
                ports(message.getPortsList()),
                message.getStack()));
    }

    static Optional<NetworkMap.Task> task(Assignment assignment) {
        if (!assignment.hasNamedTask()) {
            return Optional.empty();
        }
        NamedTask message = assignment.getNamedTask();
        return Optional.of(new NetworkMap.Task(
                message.getId(),
                message.getServiceId(),
                message.getName(),
                message.getHostname(),
                message.getNodeId(),
                attachments(message.getNetworksMap()),
                ports(message.getHostPortsList()),
                message.getServing(),
                message.getNameServersList(),
                message.getLocalGateway(),
                message.getRoutePortsList()));
    }

    private static Map<String, Attachment> attachments(Map<String, Attached> message) {
        Map<String, Attachment> attachments = new HashMap<>();
        message.forEach((network, attached) -> attachments.put(
                network,
                new Attachment(
                        nonEmpty(attached.getAddress()),
                        attached.getAliasesList(),
                        nonEmpty(attached.getIpv6Address()))));
        return attachments;
    }

    private static Optional<String> nonEmpty(String address) {
        return Optional.of(address).filter(text -> !text.isEmpty());
    }

    private static List<PublishedPort> ports(List<PortConfig> message) {
        return message.stream().map(NetworkMapper::port).toList();
    }

    static PortConfig port(PublishedPort port) {
        return PortConfig.newBuilder()
                .setProtocol(PortConfig.Protocol.valueOf(port.protocol().name()))
                .setTargetPort(port.target())
                .setPublishedPort(port.published())
                .setHostIp(port.address())
                .build();
    }

    public static PublishedPort port(PortConfig port) {
        return new PublishedPort(
                PublishedPort.Protocol.valueOf(port.getProtocol().name()),
                port.getTargetPort(),
                port.getPublishedPort(),
                port.getHostIp());
    }
}
