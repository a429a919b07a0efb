package org.skep.api.network;

import java.util.List;
import org.skep.api.SkepException;

/**
 * Connects standalone containers on this host to networks, and disconnects them. This service is available on nodes
 * with a Docker Engine.
 */
public interface ContainerNetworks {

    /**
     * Connects a running or stopped container to a network.
     *
     * @param driver the name of the network's driver
     * @param container the container's name or ID
     * @param addresses at most one IPv4 and one IPv6 address for the container; empty to assign them automatically
     * @param aliases additional DNS names for the container on this network
     * @throws SkepException if the container cannot be connected
     */
    void connect(
            NetworkDescription network, String driver, String container, List<String> addresses, List<String> aliases)
            throws InterruptedException;

    /**
     * Disconnects a container from a network.
     *
     * @param force whether to disconnect it even if the engine no longer has the container
     * @throws SkepException if the container cannot be disconnected
     */
    void disconnect(NetworkDescription network, String container, boolean force);

    /**
     * Waits up to a few seconds until containers can join a new overlay network. Returns immediately if this host's
     * containers will never be able to join the network.
     */
    void awaitNetwork(NetworkDescription network, String driver) throws InterruptedException;

    /** Returns the names of the running containers. */
    List<String> containers();
}
