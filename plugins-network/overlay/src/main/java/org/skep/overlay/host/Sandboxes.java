package org.skep.overlay.host;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.skep.api.network.Cidr;

/** The network namespaces of the engine's task containers. Thread-safe. */
public interface Sandboxes {

    /** Returns the IDs of the running task containers on a network, which is given by its name in the engine. */
    List<String> tasksOn(String network);

    /** Returns empty if the container is not running. */
    Optional<Sandbox> sandbox(String container);

    /**
     * A container's network setup, as reported by the engine.
     *
     * @param namespace the path of the network namespace; empty if the container's runtime has its own network stack,
     *     as gVisor does
     * @param endpoints the container's addresses, by the engine's name for the network
     * @param gateways the gateway addresses of all the container's networks
     */
    record Sandbox(String name, Optional<Path> namespace, Map<String, Endpoint> endpoints, Set<String> gateways) {}

    record Endpoint(Cidr address, String mac) {}
}
