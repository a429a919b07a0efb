package org.skep.scheduler.selection;

import java.util.Map;
import org.skep.scheduler.strategy.StrategyAdapter;
import org.skep.store.placement.NodeInfo;

/**
 * Scores nodes for one group of tasks.
 *
 * @param faultyNodes the nodes to avoid, with the number of the group's recent failures on each
 */
public record NodeScorer(StrategyAdapter strategy, String serviceId, Map<NodeInfo, Integer> faultyNodes) {

    public NodeScore score(NodeInfo node) {
        return new NodeScore(failureCount(node), serviceTaskCount(node), strategy.rank(node), node);
    }

    int failureCount(NodeInfo node) {
        return faultyNodes.isEmpty() ? 0 : faultyNodes.getOrDefault(node, 0);
    }

    int serviceTaskCount(NodeInfo node) {
        return strategy.serviceTaskCount(node, serviceId);
    }
}
