package org.skep.api.check;

import java.io.IOException;
import java.util.Map;

/**
 * A check that {@code doctor} runs on each node for up to 10 seconds, also outside a swarm. Register an implementation
 * as a service.
 */
public interface HostCheck extends Check {

    /**
     * Returns whether the swarm uses what this check examines. If not, the errors of all nodes are shown as warnings.
     * Called on the node that runs {@code doctor}. A {@link org.skep.api.SkepException}, which the swarm's state
     * throws on a node that is not a manager, counts as false.
     */
    default boolean isUsed() {
        return true;
    }

    /** Returns this node's text files for {@code doctor --archive}, by file name. The files must not contain secrets. */
    default Map<String, String> archiveFiles() throws IOException, InterruptedException {
        return Map.of();
    }
}
