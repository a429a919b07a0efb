package org.skep.overlay;

import java.io.Closeable;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.skep.api.SkepException;
import org.skep.api.network.NetworkMap.Attachment;

/** Lists and watches the engine's containers. All methods throw {@link SkepException} if the engine is unreachable. */
interface ContainerMonitor {

    /**
     * Returns the running standalone containers on the given networks.
     *
     * @param networks the engine's names for the networks
     */
    List<StandaloneContainer> listStandalone(Set<String> networks);

    /** Returns {@code ContainerAddresses.proxiedPorts} for the running containers on the given networks. */
    Set<String> proxiedPorts(Set<String> networks);

    void disconnect(String containerId, String network);

    /**
     * Subscribes to the engine's events until the returned object is closed.
     *
     * @param changed called whenever a standalone container joins or leaves a network
     * @param resumed called with the ID of a task container that was restarted for another task
     * @param ended called once if the engine's event stream ends
     */
    Closeable watch(Runnable changed, Consumer<String> resumed, Runnable ended);

    /**
     * A standalone container.
     *
     * @param networks the container's attachments, by the engine's name for the network
     * @param macAddresses the container's MAC addresses on those networks, by IP address
     * @param otherAddresses the container's addresses on all other networks
     * @param bypassesDns whether the engine sends the container's DNS queries from the host's namespace, where Skep's
     *     rules do not redirect the queries
     */
    record StandaloneContainer(
            String id,
            String name,
            String hostname,
            Map<String, Attachment> networks,
            Map<String, String> macAddresses,
            List<String> otherAddresses,
            boolean bypassesDns) {}
}
