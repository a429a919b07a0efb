package org.skep.ingress.proxy;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.skep.api.network.Cidr;
import org.skep.api.network.NetworkMap;
import org.skep.api.runtime.PublishedPort;
import org.skep.ingress.route.CanarySplit;
import org.skep.ingress.route.Route;
import org.skep.ingress.route.RouteParser;
import org.skep.ingress.route.Site;

/** Finds the addresses at which this node reaches the serving tasks of services. */
final class TaskServers {

    private final NetworkMap map;
    private final Optional<String> source;
    private final Map<String, CanarySplit> splits;
    private final Map<String, List<NetworkMap.Task>> tasksByService;
    private final Optional<String> ingressNetworkId;

    /**
     * @param source the local address for connections to overlay networks; empty if this node has no such networks
     * @param splits by service ID
     */
    TaskServers(NetworkMap map, Optional<String> source, Map<String, CanarySplit> splits) {
        this.splits = splits;
        this.map = map;
        this.source = source;
        tasksByService = map.tasks().values().stream()
                .filter(NetworkMap.Task::serving)
                .collect(Collectors.groupingBy(NetworkMap.Task::serviceId));
        ingressNetworkId = map.networks().values().stream()
                .filter(NetworkMap.SwarmNetwork::ingress)
                .map(network -> network.description().id())
                .findFirst();
    }

    Set<Server> of(Site.Binding binding) {
        Set<Server> servers = tasksByService.getOrDefault(binding.serviceId(), List.of()).stream()
                .flatMap(task -> server(task, binding.routeFor(task.routePorts())).stream())
                .collect(Collectors.toSet());
        CanarySplit split = splits.get(binding.serviceId());
        return split == null ? servers : weighted(servers, split);
    }

    private static Set<Server> weighted(Set<Server> servers, CanarySplit split) {
        Set<String> stable = Set.copyOf(split.stableTasks());
        long stableCount = servers.stream()
                .filter(server -> stable.contains(server.taskId()))
                .count();
        CanarySplit.Weights weights = split.weights(stableCount, servers.size() - stableCount);
        return servers.stream()
                .map(server ->
                        server.withWeight(stable.contains(server.taskId()) ? weights.stable() : weights.canary()))
                .collect(Collectors.toSet());
    }

    /** Whether the service has a serving task on an overlay network, although this node has no overlay networks. */
    boolean hasUnreachableTask(String serviceId) {
        return source.isEmpty()
                && tasksByService.getOrDefault(serviceId, List.of()).stream()
                        .anyMatch(task -> task.hostPorts().isEmpty()
                                && ingressAddress(task).isPresent());
    }

    /** Whether connections to the server go through the overlay network to another node. */
    boolean crossesOverlay(Server server) {
        return !server.source().isEmpty()
                && !map.tasks().get(server.taskId()).nodeId().equals(map.nodeId());
    }

    /** Returns the target port of each server of these tasks. */
    Map<Server, Integer> routePorts(Collection<String> taskIds) {
        Map<Server, Integer> ports = new HashMap<>();
        for (String id : taskIds) {
            NetworkMap.Task task = map.tasks().get(id);
            if (task != null && task.serving()) {
                task.routePorts()
                        .forEach(port ->
                                server(task, port, /* h2c= */ false).ifPresent(server -> ports.put(server, port)));
            }
        }
        return ports;
    }

    private Optional<Server> server(NetworkMap.Task task, Route route) {
        return server(task, route.port(), route.h2c());
    }

    private Optional<Server> server(NetworkMap.Task task, int target, boolean h2c) {
        if (task.hostPorts().isEmpty()) {
            return source.flatMap(
                    local -> ingressAddress(task).map(address -> new Server(task.id(), address, target, local, h2c)));
        }
        // Nodes report their own addresses, so parse the address before it becomes part of a command.
        Optional<String> hostAddress = Optional.ofNullable(map.hosts().get(task.nodeId()))
                .flatMap(host -> Cidr.parseAddress(host.dataAddress()))
                .map(Cidr::hostAddress);
        return hostAddress.flatMap(address -> task.hostPorts().stream()
                .filter(port -> port.protocol() == PublishedPort.Protocol.TCP && port.target() == target)
                .filter(port -> RouteParser.isPort(Integer.toString(port.published())))
                .findFirst()
                .map(port -> new Server(task.id(), address, port.published(), "", h2c)));
    }

    private Optional<String> ingressAddress(NetworkMap.Task task) {
        return ingressNetworkId
                .map(id -> task.networks().get(id))
                .flatMap(NetworkMap.Attachment::address)
                .flatMap(Cidr::parseIpv4)
                .map(Cidr::hostAddress);
    }
}
