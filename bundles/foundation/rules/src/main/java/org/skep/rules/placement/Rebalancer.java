package org.skep.rules.placement;

import java.util.List;

/** Plans task moves that balance the load across nodes. An OSGi service on the leader. */
public interface Rebalancer {

    /**
     * Returns the fewest moves that spread each service evenly over its eligible nodes, and then even out the number of
     * tasks per node. Each target node can run the task after the preceding moves. Reads the committed state and
     * changes nothing; thread-safe. Costs one pass over all tasks, and one pass over all nodes for each move.
     *
     * @return the moves in order; empty if the swarm is balanced
     */
    List<Move> plan();

    /** The move of one task to another node. */
    record Move(String taskId, String fromNode, String toNode) {}
}
