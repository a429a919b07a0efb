package org.skep.rules;

import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;

/** Decides whether a node can be given new tasks or volumes. */
public final class NodeRules {

    private NodeRules() {}

    public static boolean takesNewTasks(Node node) {
        return node.getStatus().getState() == NodeStatus.State.READY
                && node.getSpec().getAvailability() == NodeSpec.Availability.ACTIVE
                && isHealthy(node);
    }

    /** Returns whether the node's runtime can start tasks. */
    public static boolean isHealthy(Node node) {
        return node.getDescription().getProblem().isEmpty();
    }
}
