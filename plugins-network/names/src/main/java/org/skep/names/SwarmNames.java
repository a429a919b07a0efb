package org.skep.names;

import java.net.InetAddress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.skep.api.network.NetworkMap;
import org.skep.api.network.NetworkMap.Attachment;
import org.skep.api.network.NetworkMap.Service;
import org.skep.api.network.NetworkMap.Task;

/** The names of one {@link NetworkMap}, and who sees which. */
final class SwarmNames {

    private final NetworkMap map;
    private final List<NetworkNames> networks;
    private final Map<InetAddress, Task> tasks = new HashMap<>();

    SwarmNames(NetworkMap map) {
        this.map = map;
        // Services with published ports meet on the ingress network by chance: one that is meant to be reached goes
        // first.
        this.networks = map.networks().values().stream()
                .map(network -> new NetworkNames(map, network))
                .sorted(Comparator.comparing(NetworkNames::ingress).thenComparing(NetworkNames::name))
                .toList();
        for (Task task : map.tasks().values()) {
            for (Attachment place : task.networks().values()) {
                NetworkNames.addresses(place).forEach(address -> tasks.put(address, task));
            }
        }
    }

    boolean of(NetworkMap other) {
        return map == other;
    }

    /**
     * Whether the asker is a new standalone container whose other networks are not known yet, and one of those networks could
     * have the name.
     */
    boolean mayResolveSoon(InetAddress asker, String name) {
        return !tasks.containsKey(asker)
                && networks.stream().anyMatch(network -> network.isForContainers(asker))
                && from(asker).addresses(name).isEmpty()
                && new Sight(networks, true, List.of(), "", false)
                        .addresses(name)
                        .isPresent();
    }

    /** What is seen from an address: nothing, if it is on none of the networks. */
    Sight from(InetAddress asker) {
        Task task = tasks.get(asker);
        if (task != null) {
            List<NetworkNames> seen = networks.stream()
                    .filter(network -> task.networks().containsKey(network.id()))
                    .toList();
            Service service = map.services().get(task.serviceId());
            return new Sight(
                    seen,
                    seen.size() == task.networks().size(),
                    task.nameServers(),
                    service == null ? "" : service.stack(),
                    task.localGateway());
        }
        // A container that joined by itself, or this host.
        return new Sight(
                networks.stream().filter(network -> network.contains(asker)).toList(), true, List.of(), "", false);
    }
}
