package org.skep.overlay;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.skep.api.network.NetworkMap;
import org.skep.api.network.NetworkMap.Host;

/**
 * What all of this host's rules and links depend on, besides services and tasks.
 *
 * @param nodeId of this host
 * @param data where hosts take packets, by node ID; without those whose address is none
 * @param overlays that are there on this host
 * @param held published ports that this host answers on
 * @param nameServers that containers ask if nobody tells them otherwise
 * @param nameServerPort on which this host's DNS server listens
 * @param containers of this host that are no tasks
 */
record Setting(
        String nodeId,
        Map<String, Host> hosts,
        Map<String, String> data,
        List<Overlay> overlays,
        Set<Port> held,
        List<String> nameServers,
        int nameServerPort,
        ContainerFacts containers) {

    static Setting of(
            NetworkMap map,
            Collection<Overlay> overlays,
            Set<Port> held,
            List<String> nameServers,
            int nameServerPort,
            ContainerFacts containers) {
        Map<String, String> data = new HashMap<>();
        map.hosts().forEach((id, host) -> Ipv4.parse(host.dataAddress())
                .ifPresent(address -> data.put(id, address.address())));
        return new Setting(
                map.nodeId(), map.hosts(), data, List.copyOf(overlays), held, nameServers, nameServerPort, containers);
    }

    Optional<Overlay> ingress() {
        return overlays.stream().filter(Overlay::ingress).findFirst();
    }

    boolean isHere(String node) {
        return node.equals(nodeId);
    }
}
