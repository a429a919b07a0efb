package org.skep.names;

import java.net.InetAddress;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * The networks that one asker is on.
 *
 * @param whole false for a task of another host that is on networks which this one is not on
 * @param nameServers that it asks for all other names; empty for those of the host
 * @param stack of the asker's service; empty if it has none
 * @param localGateway whether the asker is also on a network of its host that is not internal
 */
record Sight(List<NetworkNames> networks, boolean whole, List<String> nameServers, String stack, boolean localGateway) {

    /**
     * @param name in lower case, alone or as {@code NAME.NETWORK}
     * @return empty if nobody has that name; without an address if nobody serves at present
     */
    Optional<Collection<InetAddress>> addresses(String name) {
        return find(name, (network, key) -> network.addresses(stack, key))
                .or(() -> find(name, NetworkNames::addresses));
    }

    private Optional<Collection<InetAddress>> find(
            String name, BiFunction<NetworkNames, String, Optional<Collection<InetAddress>>> lookup) {
        return networks.stream()
                .flatMap(network -> lookup.apply(network, name).stream())
                .findFirst()
                .or(() -> networks.stream()
                        .filter(network -> name.endsWith("." + network.name()))
                        .flatMap(network -> lookup.apply(network, withoutSuffix(name, network)).stream())
                        .findFirst());
    }

    private static String withoutSuffix(String name, NetworkNames network) {
        return name.substring(0, name.length() - network.name().length() - 1);
    }

    /** Whether the asker has no route out of the swarm. Its queries must then not leave either: names can carry data. */
    boolean isInternal() {
        return !localGateway && networks.stream().allMatch(NetworkNames::internal);
    }

    /** Whether an address belongs to one of the networks. */
    boolean contains(InetAddress address) {
        return networks.stream().anyMatch(network -> network.contains(address));
    }

    Optional<String> nameOf(InetAddress address) {
        return networks.stream()
                .flatMap(network -> network.nameOf(address).stream())
                .findFirst();
    }
}
