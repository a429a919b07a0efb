package org.skep.rules;

import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;

/** The progress of promotions and demotions. */
public final class NodeRoles {

    private NodeRoles() {}

    /**
     * Whether the swarm has demoted the node, but the node itself may still run as a manager. A demoted node requests a
     * worker certificate only after it has deleted its manager state.
     */
    public static boolean isDemotionUnconfirmed(Node node) {
        return node.getRole() == NodeRole.NODE_ROLE_WORKER
                && node.getCertificate().getRole() == NodeRole.NODE_ROLE_MANAGER;
    }
}
