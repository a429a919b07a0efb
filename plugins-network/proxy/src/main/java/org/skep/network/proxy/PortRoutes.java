package org.skep.network.proxy;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.api.network.NetworkMap;
import org.skep.api.network.NetworkMap.Host;
import org.skep.api.network.NetworkMap.Service;
import org.skep.api.network.NetworkMap.Task;
import org.skep.api.runtime.PublishedPort;
import org.skep.api.runtime.PublishedPort.Protocol;

/** Computes the backends of each published port. */
final class PortRoutes {

    private PortRoutes() {}

    /** A protocol and a port, on all of this host's addresses or on one. */
    record ListenAddress(Protocol protocol, InetSocketAddress address) {

        ListenAddress(Protocol protocol, int portNumber) {
            this(protocol, new InetSocketAddress(portNumber));
        }
    }

    /**
     * Returns the routes for a host without the overlay driver. Each port has one backend per task that accepts new
     * connections.
     */
    static Map<ListenAddress, List<InetSocketAddress>> of(NetworkMap map) {
        return backendsByPort(map, /* direct= */ false);
    }

    /** Returns the same routes as {@link #of}, on only one address of this host. */
    static Map<ListenAddress, List<InetSocketAddress>> on(String address, NetworkMap map) {
        Map<ListenAddress, List<InetSocketAddress>> routes = new HashMap<>();
        of(map).forEach((wildcard, backends) -> routes.put(
                new ListenAddress(
                        wildcard.protocol(),
                        new InetSocketAddress(address, wildcard.address().getPort())),
                backends));
        return routes;
    }

    /**
     * Returns the IPv6 routes for a host on which the kernel routes IPv4. A port without tasks stays closed, as it does
     * for IPv4.
     *
     * @param addresses this host's IPv6 addresses
     */
    static Map<ListenAddress, List<InetSocketAddress>> forIpv6(NetworkMap map, List<InetAddress> addresses) {
        Map<ListenAddress, List<InetSocketAddress>> routes = new HashMap<>();
        backendsByPort(map, /* direct= */ true).forEach((listenAddress, backends) -> {
            if (!backends.isEmpty() && listenAddress.protocol() != Protocol.SCTP) {
                int portNumber = listenAddress.address().getPort();
                addresses.forEach(address -> routes.put(
                        new ListenAddress(listenAddress.protocol(), new InetSocketAddress(address, portNumber)),
                        backends));
            }
        });
        return routes;
    }

    /** @param direct whether this host can reach tasks at their addresses on the ingress network */
    private static Map<ListenAddress, List<InetSocketAddress>> backendsByPort(NetworkMap map, boolean direct) {
        Map<String, List<Task>> servingTasksByService = new HashMap<>();
        for (Task task : map.tasks().values()) {
            if (task.serving()) {
                servingTasksByService
                        .computeIfAbsent(task.serviceId(), id -> new ArrayList<>())
                        .add(task);
            }
        }
        Map<ListenAddress, List<InetSocketAddress>> routes = new HashMap<>();
        for (Service service : map.services().values()) {
            for (PublishedPort port : service.ports()) {
                List<InetSocketAddress> backends = routes.computeIfAbsent(
                        new ListenAddress(port.protocol(), port.published()), key -> new ArrayList<>());
                for (Task task : servingTasksByService.getOrDefault(service.id(), List.of())) {
                    backend(map, task, port, direct).ifPresent(backends::add);
                }
            }
        }
        return routes;
    }

    private static Optional<InetSocketAddress> backend(NetworkMap map, Task task, PublishedPort port, boolean direct) {
        Host host = map.hosts().get(task.nodeId());
        if (host == null) {
            return Optional.empty();
        }
        Optional<Integer> hostPort = task.hostPorts().stream()
                .filter(candidate -> candidate.protocol() == port.protocol() && candidate.target() == port.target())
                .map(PublishedPort::published)
                .findFirst();
        if (hostPort.isEmpty() && direct) {
            return address(map, task).map(address -> new InetSocketAddress(address, port.target()));
        }
        if (map.encryptsIngress() && !task.nodeId().equals(map.nodeId())) {
            // The connection to the other host would be in clear text.
            return Optional.empty();
        }
        // Reach a task without a host port through the published port of the task's host. Skip tasks on this host,
        // where the proxy would connect to itself.
        return hostPort.or(() -> task.nodeId().equals(map.nodeId()) ? Optional.empty() : Optional.of(port.published()))
                .map(portNumber -> new InetSocketAddress(host.dataAddress(), portNumber));
    }

    /** Returns the task's address on the ingress network. */
    private static Optional<String> address(NetworkMap map, Task task) {
        return map.networks().values().stream()
                .filter(NetworkMap.SwarmNetwork::ingress)
                .flatMap(ingress -> Optional.ofNullable(
                        task.networks().get(ingress.description().id()))
                        .stream())
                .flatMap(attachment -> attachment.address().stream())
                .map(address -> address.replaceFirst("/.*", ""))
                .findFirst();
    }
}
