package org.skep.allocator;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.skep.protocol.PortConfig.Protocol;
import org.skep.protocol.Service;
import org.skep.rules.placement.PublishedPorts;
import org.skep.rules.placement.PublishedPorts.Port;

/** Tracks the published ports of services, in ingress and host mode, and allocates dynamic ports round-robin. */
final class PortAllocator {

    private static final int FIRST_DYNAMIC_PORT = 30_000;
    private static final int LAST_DYNAMIC_PORT = 32_767;

    private final Map<Port, Set<String>> serviceIdsByPort = new HashMap<>();
    private int nextDynamicPort = FIRST_DYNAMIC_PORT;

    void add(Service service) {
        service.getEndpoint()
                .getPortsList()
                .forEach(config -> PublishedPorts.port(config)
                        .ifPresent(port -> serviceIdsByPort
                                .computeIfAbsent(port, key -> new HashSet<>())
                                .add(service.getId())));
    }

    void remove(Service service) {
        service.getEndpoint()
                .getPortsList()
                .forEach(config -> PublishedPorts.port(config)
                        .ifPresent(port -> serviceIdsByPort.computeIfPresent(port, (key, ids) -> {
                            ids.remove(service.getId());
                            return ids.isEmpty() ? null : ids;
                        })));
    }

    /** Returns the ID of another service that publishes the port. */
    Optional<String> findOtherOwner(Port port, String serviceId) {
        return serviceIdsByPort.getOrDefault(port, Set.of()).stream()
                .filter(owner -> !owner.equals(serviceId))
                .findFirst();
    }

    /** @param excluded additional ports to treat as taken */
    Port allocateDynamic(Protocol protocol, Set<Port> excluded) throws NotAllocatableException {
        for (int tries = FIRST_DYNAMIC_PORT; tries <= LAST_DYNAMIC_PORT; tries++) {
            Port port = new Port(protocol, nextDynamicPort);
            nextDynamicPort = nextDynamicPort == LAST_DYNAMIC_PORT ? FIRST_DYNAMIC_PORT : nextDynamicPort + 1;
            if (!serviceIdsByPort.containsKey(port) && !excluded.contains(port)) {
                return port;
            }
        }
        throw new NotAllocatableException("all " + protocol.name().toLowerCase(Locale.ROOT) + " ports from "
                + FIRST_DYNAMIC_PORT + " to " + LAST_DYNAMIC_PORT + " are in use by services");
    }
}
