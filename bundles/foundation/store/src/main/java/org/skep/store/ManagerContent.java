package org.skep.store;

import java.util.List;
import java.util.Set;

/**
 * Content that managers store beside the Raft log and copy to each other in the background, such as image layers. An
 * OSGi service on managers. Thread-safe.
 */
public interface ManagerContent {

    /**
     * Returns the content that the swarm would lose without a manager. If that manager does not respond, it counts as
     * having all content. If a remaining manager does not respond, it counts as having none.
     *
     * @param remaining the node IDs of the managers whose copies count
     * @return descriptions for users, such as {@code plug-in autoscaler}
     */
    List<String> findLastCopies(String nodeId, Set<String> remaining) throws InterruptedException;
}
