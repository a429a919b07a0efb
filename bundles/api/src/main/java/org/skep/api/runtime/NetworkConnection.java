package org.skep.api.runtime;

import java.util.List;
import java.util.Map;

/**
 * A network that the task joins.
 *
 * @param runtimeName what the network driver said the runtime knows this network by on this node
 * @param aliases names that others on the network find this task by
 * @param addresses in CIDR notation; empty lets the runtime choose
 * @param wayOut whether the task reaches the rest of the world through this network, whatever others it has
 * @param options driver options for this connection
 */
public record NetworkConnection(
        String runtimeName, List<String> aliases, List<String> addresses, boolean wayOut, Map<String, String> options) {
    public NetworkConnection {
        aliases = List.copyOf(aliases);
        addresses = List.copyOf(addresses);
        options = Map.copyOf(options);
    }

    /** A connection without driver options. */
    public NetworkConnection(String runtimeName, List<String> aliases, List<String> addresses, boolean wayOut) {
        this(runtimeName, aliases, addresses, wayOut, Map.of());
    }

    /** One among equals. */
    public NetworkConnection(String runtimeName, List<String> aliases, List<String> addresses) {
        this(runtimeName, aliases, addresses, false);
    }
}
