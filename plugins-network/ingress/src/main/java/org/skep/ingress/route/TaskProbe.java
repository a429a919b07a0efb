package org.skep.ingress.route;

import java.util.Collection;
import java.util.Map;

/** Connects to the ports that the routes of tasks name. */
public interface TaskProbe {

    /** Returns a closed port by task ID. Omits the tasks that do not serve, and those that this node cannot reach. */
    Map<String, Integer> findClosedPorts(Collection<String> taskIds);

    /** Whether no port is closed. Also false while this node does not know that all the tasks serve. */
    default boolean allListen(Collection<String> taskIds) {
        return findClosedPorts(taskIds).isEmpty();
    }
}
