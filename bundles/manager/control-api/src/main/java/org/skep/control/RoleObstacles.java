package org.skep.control;

import java.util.Optional;

/** Reports what blocks the promotion or demotion of a node. An OSGi service on the leader. Thread-safe. */
public interface RoleObstacles {

    /** Returns the reason as a phrase that follows the node's name; empty if the role change is not blocked. */
    Optional<String> of(String nodeId);
}
