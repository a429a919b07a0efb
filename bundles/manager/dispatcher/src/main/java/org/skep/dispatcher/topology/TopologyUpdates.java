package org.skep.dispatcher.topology;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.api.network.Cidr;
import org.skep.protocol.Assignment;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.Endpoint;
import org.skep.protocol.JoinedContainer;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkAttachment;
import org.skep.protocol.NetworkAttachmentConfig;
import org.skep.protocol.Node;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.PortConfig;
import org.skep.protocol.PortConfig.PublishMode;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.TaskPorts;
import org.skep.protocol.TaskState;
import org.skep.protocol.network.Attached;
import org.skep.protocol.network.HostPeer;
import org.skep.protocol.network.NamedService;
import org.skep.protocol.network.NamedTask;
import org.skep.rules.ConstraintRejection;
import org.skep.rules.IngressNetworks;
import org.skep.rules.SpecsInUse;
import org.skep.rules.StaleStatus;
import org.skep.store.View;
import org.skep.template.task.TaskTemplates;

/**
 * Builds topology entries from nodes, services and tasks. Objects that are on no overlay network have no entry. The
 * protobuf messages {@link HostPeer}, {@link NamedService} and {@link NamedTask} describe these objects for routing and
 * DNS; {@link Attached} holds an object's addresses and aliases on one network.
 */
final class TopologyUpdates {

    /** Docker uses this many characters of the container ID as the default hostname. */
    private static final int SHORT_ID_LENGTH = 12;

    private TopologyUpdates() {}

    static Optional<TopologyUpdate> of(Node node) {
        Map<String, String> addresses = new LinkedHashMap<>();
        Map<String, String> ipv6 = new LinkedHashMap<>();
        for (NetworkAttachment attachment : node.getAttachmentsList()) {
            String network = attachment.getNetwork().getId();
            DualStackAddress nodeAddresses = DualStackAddress.of(attachment.getAddressesList());
            if (!nodeAddresses.ipv4().isEmpty()) {
                addresses.put(network, nodeAddresses.ipv4());
            }
            if (!nodeAddresses.ipv6().isEmpty()) {
                ipv6.put(network, nodeAddresses.ipv6());
            }
        }
        if (addresses.isEmpty()) {
            return Optional.empty();
        }
        HostPeer peer = HostPeer.newBuilder()
                .setNodeId(node.getId())
                .setHostname(node.getDescription().getHostname())
                .setDataAddress(node.getDescription().getNetworking().getDataAddress())
                // Omit the key of a down node, because the node's host may have rejoined as a new node with a new key.
                // Peers keep the current key until another key arrives.
                .setPublicKey(
                        isAlive(node) ? node.getDescription().getNetworking().getPublicKey() : "")
                .putAllAddresses(addresses)
                .putAllContainerRanges(ranges(node, NetworkAttachment::getContainerRange))
                .putAllIpv6Addresses(ipv6)
                .putAllIpv6ContainerRanges(ranges(node, NetworkAttachment::getIpv6ContainerRange))
                .setDown(!isAlive(node))
                .build();
        return Optional.of(TopologyUpdate.of(
                node.getId(),
                addresses.keySet(),
                Assignment.newBuilder().setPeer(peer),
                Assignment.newBuilder().setPeer(HostPeer.newBuilder().setNodeId(node.getId()))));
    }

    private static Map<String, String> ranges(Node node, Function<NetworkAttachment, String> rangeOf) {
        return node.getAttachmentsList().stream()
                .filter(attachment -> !rangeOf.apply(attachment).isEmpty())
                .collect(Collectors.toMap(attachment -> attachment.getNetwork().getId(), rangeOf));
    }

    /**
     * Returns entries for a node's standalone containers. Addresses outside the node's container ranges are ignored.
     */
    static Map<String, TopologyUpdate> containers(Node node) {
        Map<String, TopologyUpdate> updates = new HashMap<>();
        if (!isAlive(node)) {
            return updates;
        }
        Map<String, String> ipv4Ranges = ranges(node, NetworkAttachment::getContainerRange);
        Map<String, String> ipv6Ranges = ranges(node, NetworkAttachment::getIpv6ContainerRange);
        for (JoinedContainer container : node.getDescription().getNetworking().getContainersList()) {
            // The prefix prevents a node from overwriting another node's entries.
            String id = node.getId() + "/" + container.getId();
            NamedTask.Builder entry = NamedTask.newBuilder()
                    .setId(id)
                    .setName(container.getName())
                    .setHostname(container.getHostname())
                    .setNodeId(node.getId())
                    .setServing(true);
            container.getNetworksMap().forEach((network, endpoint) -> {
                if (contains(ipv4Ranges.getOrDefault(network, ""), endpoint.getAddress())) {
                    Attached.Builder attached = Attached.newBuilder()
                            .setAddress(endpoint.getAddress())
                            .addAllAliases(endpoint.getAliasesList());
                    if (contains(ipv6Ranges.getOrDefault(network, ""), endpoint.getIpv6Address())) {
                        attached.setIpv6Address(endpoint.getIpv6Address());
                    }
                    entry.putNetworks(network, attached.build());
                }
            });
            if (entry.getNetworksCount() > 0) {
                updates.put(
                        id,
                        TopologyUpdate.of(
                                id,
                                entry.getNetworksMap().keySet(),
                                Assignment.newBuilder().setNamedTask(entry),
                                Assignment.newBuilder()
                                        .setNamedTask(NamedTask.newBuilder().setId(id))));
            }
        }
        return updates;
    }

    private static boolean contains(String range, String address) {
        return Cidr.parse(range)
                .flatMap(rangeCidr -> Cidr.parse(address)
                        .map(addressCidr -> rangeCidr.contains(
                                new Cidr(addressCidr.address(), addressCidr.bits(), addressCidr.bits()))))
                .orElse(false);
    }

    static Optional<TopologyUpdate> of(Service service, View view) {
        Map<String, Attached.Builder> networks = new LinkedHashMap<>();
        ServiceSpec effective = SpecsInUse.effective(service);
        for (NetworkAttachmentConfig config : effective.getTask().getNetworksList()) {
            view.networks()
                    .get(config.getTarget())
                    .or(() -> view.networks().named(config.getTarget()))
                    .filter(Network::getSpansSwarm)
                    .ifPresent(network -> networks.put(
                            network.getId(), Attached.newBuilder().addAllAliases(config.getAliasesList())));
        }
        NamedService.Builder entry = NamedService.newBuilder()
                .setId(service.getId())
                .setName(service.getSpec().getAnnotations().getName())
                .setStack(service.getSpec().getAnnotations().getLabelsOrDefault(Names.STACK_LABEL, ""));
        for (PortConfig port : service.getEndpoint().getPortsList()) {
            if (port.getPublishMode() == PublishMode.INGRESS) {
                entry.addPorts(port);
            }
        }
        if (entry.getPortsCount() > 0 || TaskPorts.any(effective.getAnnotations())) {
            IngressNetworks.find(view)
                    .ifPresent(network -> networks.putIfAbsent(network.getId(), Attached.newBuilder()));
        }
        for (Endpoint.VirtualIP vip : service.getEndpoint().getVirtualIpsList()) {
            networks.computeIfAbsent(vip.getNetworkId(), id -> Attached.newBuilder())
                    .mergeFrom(DualStackAddress.of(List.of(vip.getAddr()))
                            .toAttached()
                            .build());
        }
        if (networks.isEmpty()) {
            return Optional.empty();
        }
        networks.forEach((id, attached) -> entry.putNetworks(id, attached.build()));
        return Optional.of(TopologyUpdate.of(
                service.getId(),
                networks.keySet(),
                Assignment.newBuilder().setNamedService(entry),
                Assignment.newBuilder()
                        .setNamedService(NamedService.newBuilder().setId(service.getId()))));
    }

    /** A task has an entry from the time that the task is assigned until the task ends. */
    static Optional<TopologyUpdate> of(Task task, View view) {
        int state = task.getStatus().getState().getNumber();
        if (!ConstraintRejection.isOnNode(task)) {
            return Optional.empty();
        }
        NamedTask.Builder entry = NamedTask.newBuilder();
        for (NetworkAttachment attachment : task.getNetworksList()) {
            if (attachment.getNetwork().getSpansSwarm() && attachment.getAddressesCount() > 0) {
                entry.putNetworks(
                        attachment.getNetwork().getId(),
                        DualStackAddress.of(attachment.getAddressesList())
                                .toAttached()
                                .addAllAliases(attachment.getAliasesList())
                                .build());
            }
        }
        if (entry.getNetworksCount() == 0) {
            return Optional.empty();
        }
        entry.setLocalGateway(task.getNetworksList().stream()
                .map(NetworkAttachment::getNetwork)
                .anyMatch(network ->
                        !network.getSpansSwarm() && !network.getSpec().getInternal()));
        Optional<Node> node = view.nodes().get(task.getNodeId());
        entry.setId(task.getId())
                .setServiceId(task.getServiceId())
                .setName(TaskNames.full(task))
                .setHostname(hostname(task, node))
                .setNodeId(task.getNodeId())
                .addAllRoutePorts(TaskPorts.of(task))
                .addAllNameServers(task.getSpec().getContainer().getDnsConfig().getNameserversList())
                .setServing(state == TaskState.RUNNING_VALUE
                        && !PreStartSteps.isStep(task)
                        && task.getDesiredState().getNumber() <= TaskState.COMPLETE_VALUE
                        && node.filter(TopologyUpdates::isAlive)
                                .filter(host -> !StaleStatus.test(task, host))
                                .isPresent());
        for (PortConfig port : task.getStatus().getPortStatus().getPortsList()) {
            // The node reports these ports if other nodes cannot reach the task at an overlay address.
            if (port.getPublishMode() == PublishMode.INGRESS) {
                entry.addHostPorts(port);
            }
        }
        return Optional.of(TopologyUpdate.of(
                task.getId(),
                entry.getNetworksMap().keySet(),
                Assignment.newBuilder().setNamedTask(entry),
                Assignment.newBuilder().setNamedTask(NamedTask.newBuilder().setId(task.getId()))));
    }

    /** Returns whether traffic may be routed to the node's tasks. */
    static boolean isAlive(Node node) {
        return node.getStatus().getState() != NodeStatus.State.DOWN;
    }

    private static String hostname(Task task, Optional<Node> node) {
        ContainerSpec container = task.getSpec().getContainer();
        if (container.getHostname().isEmpty()) {
            String id = task.getStatus().getContainer().getContainerId();
            return id.substring(0, Math.min(SHORT_ID_LENGTH, id.length()));
        }
        NodeDescription host = node.map(Node::getDescription).orElseGet(NodeDescription::getDefaultInstance);
        try {
            return TaskTemplates.expand(
                            task,
                            new TaskTemplates.NodeFields(
                                    host.getHostname(),
                                    host.getPlatform().getOs(),
                                    host.getPlatform().getArchitecture()))
                    .getHostname();
        } catch (SkepException e) {
            return ""; // The task's node rejects the task because of the same template error.
        }
    }
}
