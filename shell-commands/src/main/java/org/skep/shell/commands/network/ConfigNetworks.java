package org.skep.shell.commands.network;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.command.support.listing.TableText;
import org.skep.docker.json.NetworkTree;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkSpec;
import org.skep.shell.commands.ObjectLookup;

/** The configuration networks of this host, which are not objects of the swarm. Their driver is {@code null}. */
public interface ConfigNetworks {

    /**
     * Returns no networks if the node runs processes, or if the user is limited to stacks.
     *
     * @throws SkepException if the engine does not respond
     */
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

    /** Finds a network on this host, or else in the swarm. Without the engine, no network counts as missing. */
    default Network get(String reference, Function<String, Network> swarm) {
        Optional<Network> config;
        try {
            config = find(reference);
        } catch (SkepException engineFailure) {
            return new ObjectLookup<Network>(swarm, Names::of).find(reference).orElseThrow(() -> engineFailure);
        }
        return config.orElseGet(() -> swarm.apply(reference));
    }

    /** For commands that must also work without the engine. */
    default List<Network> listOrWarn(Session session) {
        try {
            return list();
        } catch (SkepException e) {
            session.err().println("warning: cannot read this host's configuration networks: " + e.getMessage());
            return List.of();
        }
    }

    /** Returns the JSON of a network with the addresses that this host has assigned from its configuration. */
    default Map<String, Object> inspect(Network network) {
        return NetworkTree.of(network).build();
    }
}
