package org.skep.rules.placement;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.skep.protocol.PortConfig;
import org.skep.protocol.PortConfig.Protocol;
import org.skep.protocol.PortConfig.PublishMode;
import org.skep.protocol.Service;

/**
 * Detects conflicts between published ports. A port is a number and a protocol. Number 0 requests any free port and
 * never conflicts. An ingress port belongs to one service in the whole swarm. A host port belongs to one task per node,
 * so any number of services may request it.
 */
public final class PublishedPorts {

    private PublishedPorts() {}

    /** A port number and its protocol. */
    public record Port(Protocol protocol, int number) {
        @Override
        public String toString() {
            return number + "/" + protocol.name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * A port on a task's host.
     *
     * @param address the host address that the port is bound to; empty for all addresses
     */
    public record HostPort(Port port, String address) {

        /**
         * Returns whether this binding conflicts with an existing binding of the same port.
         *
         * @param taken the host addresses at which the port is already in use; an empty string stands for all addresses
         */
        public boolean clashes(Set<String> taken) {
            return !taken.isEmpty() && (address.isEmpty() || taken.contains("") || taken.contains(address));
        }
    }

    /** A port that another service uses, and that service's publish mode. */
    public record Conflict(Port port, Service owner, PublishMode mode) {}

    public static Optional<Port> port(PortConfig config) {
        return config.getPublishedPort() == 0
                ? Optional.empty()
                : Optional.of(new Port(config.getProtocol(), config.getPublishedPort()));
    }

    /** Returns the host ports that a task with these ports occupies on its node. */
    public static Set<HostPort> onHost(Collection<PortConfig> ports) {
        return ports.stream()
                .filter(config -> config.getPublishMode() == PublishMode.HOST)
                .flatMap(config -> hostPort(config).stream())
                .collect(Collectors.toUnmodifiableSet());
    }

    private static Optional<HostPort> hostPort(PortConfig config) {
        return port(config).map(port -> new HostPort(port, config.getHostIp()));
    }

    /** Returns the first port that occurs twice. */
    public static Optional<Port> repeated(List<PortConfig> ports) {
        Map<Port, Set<String>> addressesByPort = new HashMap<>();
        return ports.stream()
                .flatMap(config -> hostPort(config).stream())
                .filter(port -> {
                    Set<String> taken = addressesByPort.computeIfAbsent(port.port(), first -> new HashSet<>());
                    return port.clashes(taken) || !taken.add(port.address());
                })
                .map(HostPort::port)
                .findFirst();
    }

    /**
     * Returns the first port that conflicts with another service.
     *
     * @param serviceId the requesting service; empty for a new service
     */
    public static Optional<Conflict> conflict(String serviceId, List<PortConfig> ports, Collection<Service> services) {
        Map<Port, PublishMode> requested = new HashMap<>();
        ports.forEach(config -> port(config).ifPresent(port -> requested.put(port, config.getPublishMode())));
        if (requested.isEmpty()) {
            return Optional.empty();
        }
        return services.stream()
                .filter(service -> !service.getId().equals(serviceId))
                .flatMap(service -> claimedPorts(service).stream()
                        .flatMap(config -> port(config).stream()
                                .filter(requested::containsKey)
                                .filter(port -> requested.get(port) == PublishMode.INGRESS
                                        || config.getPublishMode() == PublishMode.INGRESS)
                                .map(port -> new Conflict(port, service, config.getPublishMode()))))
                .findFirst();
    }

    /** Returns the ports that a service requests and the ports that the allocator assigned to it. */
    private static Collection<PortConfig> claimedPorts(Service service) {
        Set<PortConfig> all = new HashSet<>(service.getSpec().getEndpoint().getPortsList());
        all.addAll(service.getEndpoint().getPortsList());
        return all;
    }
}
