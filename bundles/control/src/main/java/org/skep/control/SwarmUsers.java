package org.skep.control;

import org.skep.protocol.access.UserChange;
import org.skep.protocol.access.UserChangeResult;

/** Changes the users of the swarm. Nodes read them from their own copy: see {@link org.skep.protocol.AccessFiles}. */
public interface SwarmUsers {

    /**
     * Returns when all reachable nodes have stored the change; the result names the other nodes.
     *
     * @throws org.skep.api.SkepException {@code USER_UNKNOWN}, {@code USER_NAME_TAKEN}, {@code USER_NAME_INVALID},
     *     {@code KEY_EXISTS}, {@code KEY_UNKNOWN} or {@code OLDER_MANAGERS}
     */
    UserChangeResult change(UserChange change);
}
