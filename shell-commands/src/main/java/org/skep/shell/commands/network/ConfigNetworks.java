package org.skep.shell.commands.network;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.docker.json.NetworkTree;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkSpec;
import org.skep.shell.commands.listing.TableText;

/** The configuration networks of this host, which are not objects of the swarm. Their driver is {@code null}. */
public interface ConfigNetworks {

    /** Returns no networks if the host has no engine, or if the user is limited to stacks. */
    List<Network> list();

    /** Returns the new network's ID. */
    String create(NetworkSpec spec);

    void remove(Network network);

    /** @param reference a name, an ID or a short ID */
    default Optional<Network> find(String reference) {
        return list().stream()
                .filter(network -> List.of(
                                Names.of(network),
                                network.getId(),
                                TableText.shortId(network.getId(), /* noTrunc= */ false))
                        .contains(reference))
                .findFirst();
    }

    /** Returns the JSON of a network with the addresses that this host has assigned from its configuration. */
    default Map<String, Object> inspect(Network network) {
        return NetworkTree.of(network).build();
    }
}
