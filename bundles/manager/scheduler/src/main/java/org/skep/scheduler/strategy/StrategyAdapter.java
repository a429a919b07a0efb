package org.skep.scheduler.strategy;

import org.skep.api.scheduling.PlacementStrategy;
import org.skep.rules.placement.PlacementNode;

/**
 * Wraps a placement strategy, which may come from a plug-in, and converts its failures to {@link StrategyException}.
 *
 * @param spreads whether nodes with fewer tasks of the service are preferred
 */
public record StrategyAdapter(String name, PlacementStrategy strategy, boolean spreads) {

    /** @throws StrategyException if the strategy throws or returns NaN */
    public double rank(PlacementNode node) {
        double rank;
        try {
            rank = strategy.rank(node);
        } catch (RuntimeException e) {
            throw StrategyException.failed(name, String.valueOf(e.getMessage()));
        } catch (LinkageError e) {
            // A class that is missing from the strategy's bundle is only detected here.
            throw StrategyException.failed(name, e.toString());
        }
        if (Double.isNaN(rank)) {
            throw StrategyException.failed(name, "the score of node " + node.nodeId() + " is NaN");
        }
        return rank;
    }

    /**
     * Returns the node's number of tasks of the service, which takes precedence over its rank. Always 0 if the strategy
     * does not spread.
     */
    public int serviceTaskCount(PlacementNode node, String serviceId) {
        return spreads ? node.active(serviceId) : 0;
    }
}
