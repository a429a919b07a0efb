package org.skep.control;

import java.util.List;
import org.skep.api.SkepException;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;

/** Nodes. References are a full ID, an exact host name, a unique prefix of an ID, or {@code self}. */
public interface Nodes {

    /** The error code of a demotion that would lose a stored image, a plug-in's jar or a release archive. */
    String LAST_COPY = "LAST_COPY";

    List<Node> list();

    /**
     * Returns a node. If several nodes have the given host name and exactly one of them is not down, returns that node.
     */
    Node get(String reference);

    /**
     * Like {@link #get}, but rejects a host name that several nodes share, because the user may want to remove the node
     * that is down.
     *
     * @throws SkepException {@code AMBIGUOUS}
     */
    default Node getForRemoval(String reference) {
        Node node = get(reference);
        if (node.getDescription().getHostname().equals(reference)
                && !node.getId().equals(reference)) {
            long matches = list().stream()
                    .filter(other -> other.getDescription().getHostname().equals(reference))
                    .count();
            if (matches > 1) {
                throw SkepException.user(
                        "AMBIGUOUS",
                        "node " + reference + " is ambiguous (" + matches + " matches found)",
                        "use the ID, which \"node ls\" shows");
            }
        }
        return node;
    }

    /**
     * Updates a node's specification, including its desired role. Requesting the current role is allowed and has no
     * effect.
     *
     * @param version the node version that {@code spec} was derived from
     * @throws org.skep.api.SkepException {@code LAST_MANAGER}; {@code QUORUM_LOSS} if too few of the remaining managers
     *     are reachable; {@code NODE_DOWN} when promoting a node that is down; {@link #LAST_COPY}
     */
    default Node update(String id, long version, NodeSpec spec) {
        return update(id, version, spec, false);
    }

    /** @param force true to demote a manager in spite of {@link #LAST_COPY} */
    Node update(String id, long version, NodeSpec spec, boolean force);

    /**
     * Removes a node from the swarm and revokes its certificate.
     *
     * @param force true to remove a node that is not down
     * @throws org.skep.api.SkepException {@code NODE_NOT_DOWN}; {@code NODE_IS_MANAGER}, even with {@code force}
     */
    void remove(String reference, boolean force);
}
