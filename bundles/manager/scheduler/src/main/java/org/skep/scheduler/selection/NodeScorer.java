package org.skep.scheduler.selection;

import java.util.Map;
import org.skep.rules.placement.PlacementNode;
import org.skep.scheduler.strategy.StrategyAdapter;

/**
 * Scores nodes for one group of tasks.
 *
 * @param faultyNodes the nodes to avoid, with the number of the group's recent failures on each
 */
public record NodeScorer(StrategyAdapter strategy, String serviceId, Map<PlacementNode, Integer> faultyNodes) {

    public NodeScore score(PlacementNode node) {
        return new NodeScore(failureCount(node), serviceTaskCount(node), strategy.rank(node), node);
    }

    int failureCount(PlacementNode node) {
        return faultyNodes.isEmpty() ? 0 : faultyNodes.getOrDefault(node, 0);
    }

    int serviceTaskCount(PlacementNode node) {
        return strategy.serviceTaskCount(node, serviceId);
    }
}
