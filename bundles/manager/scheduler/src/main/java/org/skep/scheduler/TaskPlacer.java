package org.skep.scheduler;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.skep.protocol.Task;
import org.skep.rules.placement.FilterRejections;
import org.skep.rules.placement.NodeFilter;
import org.skep.rules.placement.PendingReason;
import org.skep.rules.placement.PlacementNode;
import org.skep.rules.placement.TaskRequirements;
import org.skep.rules.volume.DrainRules;
import org.skep.scheduler.index.NodeIndex;
import org.skep.scheduler.index.RecentFailures;
import org.skep.scheduler.selection.BestNodeSelector;
import org.skep.scheduler.selection.ImageAffinity;
import org.skep.scheduler.selection.NodeIterator;
import org.skep.scheduler.selection.NodeScorer;
import org.skep.scheduler.selection.NodeSelector;
import org.skep.scheduler.selection.SpreadTree;
import org.skep.scheduler.strategy.StrategyAdapter;
import org.skep.scheduler.strategy.StrategyException;
import org.skep.scheduler.strategy.StrategyRegistry;
import org.skep.store.View;

/** Creates the node selector for a task group, and explains why no node is suitable. */
final class TaskPlacer {

    private final NodeIndex index;
    private final StrategyRegistry strategies;
    private final RecentFailures failures;

    TaskPlacer(NodeIndex index, StrategyRegistry strategies, RecentFailures failures) {
        this.index = index;
        this.strategies = strategies;
        this.failures = failures;
    }

    /**
     * @param first the group's first pending task; null if the group has none
     * @throws StrategyException if the strategy is not installed or fails
     */
    NodeSelector selector(TaskGroup group, TaskRequirements requirements, Task first, View view) {
        if (group.isPinned()) {
            return () -> index.get(group.nodeId())
                    .filter(node -> canTake(node, requirements)
                            || new DrainRules(view).mayStart(first, node.nodeId())
                                    && NodeFilter.acceptsIfAvailable(node, requirements))
                    .orElse(null);
        }
        NodeScorer scorer = scorer(requirements, first, view);
        return requirements.spreadLabels().isEmpty()
                ? new BestNodeSelector(
                        requirements,
                        scorer,
                        new NodeIterator(index.pool(requirements, strategy(requirements)), scorer))
                : SpreadTree.create(index.all(), requirements.spreadLabels(), requirements, scorer);
    }

    /** Returns the best of the nodes that the rules for data permit. */
    PlacementNode choose(List<PlacementNode> nodes, TaskRequirements requirements, Task task, View view) {
        // A node whose room the previous task still holds is the only node in the list.
        return nodes.size() == 1
                ? nodes.get(0)
                : Objects.requireNonNullElse(
                        SpreadTree.create(
                                        nodes,
                                        requirements.spreadLabels(),
                                        requirements,
                                        scorer(requirements, task, view))
                                .next(),
                        nodes.get(0));
    }

    private StrategyAdapter strategy(TaskRequirements requirements) {
        return strategies
                .find(requirements.strategy())
                .orElseThrow(() -> StrategyException.missing(requirements.strategy()));
    }

    private NodeScorer scorer(TaskRequirements requirements, Task first, View view) {
        Map<PlacementNode, Integer> avoided = faultyNodes(requirements);
        if (first != null) {
            new ImageAffinity(view, index)
                    .nodesWithoutPull(first)
                    .forEach(node -> avoided.merge(node, 1, Integer::sum));
        }
        Set<String> failedPulls = failures.nodesWithFailedPull(requirements.key());
        if (!failedPulls.isEmpty() && first != null) {
            // A node without the image counts as having had one more failure.
            new ImageAffinity(view, index)
                    .nodesWithoutImage(first, failedPulls)
                    .forEach(node -> avoided.merge(node, 1, Integer::sum));
        }
        return new NodeScorer(strategy(requirements), requirements.serviceId(), avoided);
    }

    private Map<PlacementNode, Integer> faultyNodes(TaskRequirements requirements) {
        Map<PlacementNode, Integer> nodes = new HashMap<>();
        failures.faultyNodes(requirements.key())
                .forEach((id, count) -> index.get(id).ifPresent(node -> nodes.put(node, count)));
        return nodes;
    }

    boolean canTake(String nodeId, TaskRequirements requirements) {
        return index.get(nodeId).filter(node -> canTake(node, requirements)).isPresent();
    }

    private static boolean canTake(PlacementNode node, TaskRequirements requirements) {
        return NodeFilter.findRejecting(node, requirements).isEmpty();
    }

    /** Returns the reason why no node can take another task of the group. */
    PendingReason explainFailure(TaskGroup group, TaskRequirements requirements) {
        if (!group.isPinned()) {
            return new FilterRejections(index.all(), requirements).reason();
        }
        return index.get(group.nodeId())
                .map(node -> new FilterRejections(List.of(node), requirements).reason())
                .orElse(PendingReason.of("node " + group.nodeId() + " does not exist"));
    }
}
