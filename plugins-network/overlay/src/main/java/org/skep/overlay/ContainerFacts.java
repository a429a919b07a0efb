package org.skep.overlay;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What this host's rules have to know of its containers that are no tasks.
 *
 * @param hardware addresses by IP address, for packets of other hosts: those go to one that follows from an address of IPv4, and
 *     not always to that which the engine made
 * @param proxiedPorts {@code ADDRESS . PROTOCOL . PORT} of all containers with host ports, tasks included. The engine's
 *     {@code docker-proxy} connects to them from the host.
 */
record ContainerFacts(Set<Asker> askers, Map<String, String> hardware, Set<String> proxiedPorts) {

    static final ContainerFacts NONE = new ContainerFacts(Set.of(), Map.of(), Set.of());

    List<String> proxiedPorts(boolean ipv6) {
        return proxiedPorts.stream().filter(port -> port.contains(":") == ipv6).toList();
    }

    /** Of one family of IP. */
    Map<String, String> hardware(boolean ipv6) {
        return hardware.entrySet().stream()
                .filter(known -> known.getKey().contains(":") == ipv6)
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    /**
     * A container that is on a network of the swarm and on another one, by which its questions for names leave.
     *
     * @param elsewhere its address on the other one
     * @param own its address on the swarm's
     */
    record Asker(String elsewhere, String own) {}
}
