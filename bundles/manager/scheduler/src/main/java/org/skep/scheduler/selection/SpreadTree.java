package org.skep.scheduler.selection;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.stream.Collectors;
import org.skep.rules.placement.NodeFilter;
import org.skep.rules.placement.PlacementNode;
import org.skep.rules.placement.SpreadLabel;
import org.skep.rules.placement.TaskRequirements;

/**
 * Applies spread preferences. It balances a service over the values of a label, and within each value over the next
 * label. Nodes without the label form a separate branch. Full branches are skipped.
 */
public final class SpreadTree implements NodeSelector {

    private static final Comparator<Branch> EMPTIEST_FIRST =
            Comparator.<Branch>comparingLong(branch -> branch.taskCount).thenComparing(branch -> branch.value);

    private final PriorityQueue<Branch> branches = new PriorityQueue<>(EMPTIEST_FIRST);

    /** The nodes that have the same value for the label. */
    private static final class Branch {
        private final String value;
        private final NodeSelector nodes;
        private long taskCount;

        private Branch(String value, long taskCount, NodeSelector nodes) {
            this.value = value;
            this.taskCount = taskCount;
            this.nodes = nodes;
        }
    }

    private SpreadTree(
            Collection<PlacementNode> nodes,
            List<SpreadLabel> labels,
            TaskRequirements requirements,
            NodeScorer scorer) {
        Map<String, List<PlacementNode>> byValue = nodes.stream()
                .collect(Collectors.groupingBy(node -> labels.get(0).valueOn(node.node())));
        byValue.forEach((value, branchNodes) -> branches.add(new Branch(
                value,
                taskCount(branchNodes, requirements),
                create(branchNodes, labels.subList(1, labels.size()), requirements, scorer))));
    }

    /**
     * Creates a selector that spreads tasks over the values of the labels.
     *
     * @param nodes all nodes, including unsuitable and full nodes, because their tasks also count toward a branch's
     *     total
     */
    public static NodeSelector create(
            Collection<PlacementNode> nodes,
            List<SpreadLabel> labels,
            TaskRequirements requirements,
            NodeScorer scorer) {
        if (!labels.isEmpty()) {
            return new SpreadTree(nodes, labels, requirements, scorer);
        }
        List<NodeScore> suitable = nodes.stream()
                .filter(node -> NodeFilter.isSuitable(node, requirements))
                .map(scorer::score)
                .sorted()
                .toList();
        return new BestNodeSelector(requirements, scorer, suitable.iterator());
    }

    private static long taskCount(List<PlacementNode> nodes, TaskRequirements requirements) {
        return nodes.stream()
                .mapToLong(node -> node.active(requirements.serviceId()))
                .sum();
    }

    @Override
    public PlacementNode next() {
        for (Branch branch = branches.poll(); branch != null; branch = branches.poll()) {
            PlacementNode node = branch.nodes.next();
            if (node != null) {
                branch.taskCount++;
                branches.add(branch);
                return node;
            }
        }
        return null;
    }
}
