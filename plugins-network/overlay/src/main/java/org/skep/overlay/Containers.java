package org.skep.overlay;

import java.io.Closeable;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.skep.api.SkepException;
import org.skep.api.network.NetworkMap.Attachment;

/** The engine's containers that are no tasks. */
interface Containers {

    /**
     * Those that run.
     *
     * @param networks names by which the engine knows them; others do not matter
     * @throws SkepException if the engine does not answer, as from all methods
     */
    List<Standalone> on(Set<String> networks);

    /** As {@link ContainerFacts#proxiedPorts}, for running containers on these networks. */
    Set<String> proxiedPorts(Set<String> networks);

    void disconnect(String containerId, String network);

    /**
     * Calls {@code changed} after each container that joins or leaves a network, until closed.
     *
     * @param resumed called with the ID of a task's container that has started again for another task
     * @param ended called once if the engine says no more
     */
    Closeable follow(Runnable changed, Consumer<String> resumed, Runnable ended);

    /**
     * A container.
     *
     * @param networks by the name by which the engine knows them
     * @param hardware its hardware addresses on them, by IP address
     * @param elsewhere its addresses on networks that were not asked for
     * @param bypassesDns whether the engine sends its DNS queries past this host's rules
     */
    record Standalone(
            String id,
            String name,
            String hostname,
            Map<String, Attachment> networks,
            Map<String, String> hardware,
            List<String> elsewhere,
            boolean bypassesDns) {}
}
