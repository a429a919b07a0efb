package org.skep.control;

import org.skep.protocol.access.UserChange;
import org.skep.protocol.access.UserChangeResult;

/**
 * Changes the users of the swarm. Each node reads the users from its local copy: see
 * {@link org.skep.protocol.AccessFiles}.
 */
public interface SwarmUsers {

    /**
     * Applies a change, and returns when all reachable nodes have stored it. The result has a warning for each node on
     * which the change is not in effect.
     *
     * @throws org.skep.api.SkepException {@code USER_UNKNOWN}, {@code USER_NAME_TAKEN}, {@code USER_NAME_INVALID},
     *     {@code KEY_EXISTS} or {@code KEY_UNKNOWN}; {@code OLDER_MANAGERS} if a manager runs a version without swarm
     *     users
     */
    UserChangeResult change(UserChange change);
}
