package org.skep.api.runtime;

import java.util.List;
import java.util.Map;

/**
 * A task's connection to a network.
 *
 * @param runtimeName the network's name in the runtime, as the network driver returned it
 * @param aliases the task's DNS names on the network
 * @param addresses the task's addresses in CIDR notation; empty lets the runtime choose
 * @param wayOut whether this network provides the task's default gateway
 * @param options driver options for this connection
 */
public record NetworkConnection(
        String runtimeName, List<String> aliases, List<String> addresses, boolean wayOut, Map<String, String> options) {
    public NetworkConnection {
        aliases = List.copyOf(aliases);
        addresses = List.copyOf(addresses);
        options = Map.copyOf(options);
    }

    /** Creates a connection without driver options. */
    public NetworkConnection(String runtimeName, List<String> aliases, List<String> addresses, boolean wayOut) {
        this(runtimeName, aliases, addresses, wayOut, Map.of());
    }

    /** Creates a connection that has no driver options and does not provide the default gateway. */
    public NetworkConnection(String runtimeName, List<String> aliases, List<String> addresses) {
        this(runtimeName, aliases, addresses, false);
    }
}
