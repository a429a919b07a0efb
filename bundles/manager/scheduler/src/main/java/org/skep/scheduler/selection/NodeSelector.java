package org.skep.scheduler.selection;

import org.skep.rules.placement.PlacementNode;

/** Selects a node for each task of a group in turn. */
public interface NodeSelector {

    /**
     * Returns the best node for the next task. The caller must assign the task before calling again.
     *
     * @return null if no node has capacity
     * @throws StrategyException if the strategy fails
     */
    PlacementNode next();
}
