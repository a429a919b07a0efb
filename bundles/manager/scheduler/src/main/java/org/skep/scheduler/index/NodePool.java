package org.skep.scheduler.index;

import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.skep.rules.placement.NodeFilter;
import org.skep.rules.placement.PlacementNode;
import org.skep.rules.placement.TaskRequirements;
import org.skep.scheduler.strategy.StrategyAdapter;

/**
 * The nodes that meet one set of node requirements, ordered by one strategy and indexed by their task count per
 * service. Incremental updates let the scheduler find the best node without scanning all nodes.
 */
public final class NodePool {

    private static final TaskCountIndex NO_TASKS = new TaskCountIndex();

    private final TaskRequirements requirements;
    private final StrategyAdapter strategy;
    private final Map<PlacementNode, RankedNode> rankedNodes = new HashMap<>();
    private final TreeSet<RankedNode> nodesInRankOrder = new TreeSet<>();
    private final Map<String, TaskCountIndex> taskCountsByService = new HashMap<>();
    private int modCount;

    private record RankedNode(double rank, PlacementNode node) implements Comparable<RankedNode> {

        static RankedNode of(PlacementNode node, StrategyAdapter strategy) {
            return new RankedNode(strategy.rank(node), node);
        }

        @Override
        public String toString() {
            return node.nodeId() + "@" + rank;
        }

        @Override
        public int compareTo(RankedNode other) {
            int byRank = Double.compare(rank, other.rank);
            return byRank != 0 ? byRank : node.nodeId().compareTo(other.node.nodeId());
        }
    }

    /** @param requirements the requirements of one task that uses this pool; only the node requirements matter */
    NodePool(TaskRequirements requirements, StrategyAdapter strategy) {
        this.requirements = requirements;
        this.strategy = strategy;
    }

    /** Adds, re-ranks or removes a node that is new or has changed. */
    void update(PlacementNode node) {
        if (NodeFilter.isSuitable(node, requirements)) {
            boolean added = !rankedNodes.containsKey(node);
            rank(node);
            if (added) {
                node.services().forEach(serviceId -> updateTaskCount(node, serviceId, 0, node.active(serviceId)));
            }
        } else {
            remove(node);
        }
    }

    private void rank(PlacementNode node) {
        RankedNode current = RankedNode.of(node, strategy);
        RankedNode before = rankedNodes.put(node, current);
        if (!current.equals(before)) {
            if (before != null) {
                nodesInRankOrder.remove(before);
            }
            nodesInRankOrder.add(current);
            modCount++;
        }
    }

    private void remove(PlacementNode node) {
        RankedNode ranked = rankedNodes.remove(node);
        if (ranked != null) {
            nodesInRankOrder.remove(ranked);
            modCount++;
            node.services().forEach(serviceId -> updateTaskCount(node, serviceId, node.active(serviceId), 0));
        }
    }

    /**
     * Updates a node whose tasks have changed.
     *
     * @param before the node's previous number of tasks of the service
     */
    void recount(PlacementNode node, String serviceId, int before) {
        if (rankedNodes.containsKey(node)) {
            rank(node);
            updateTaskCount(node, serviceId, before, node.active(serviceId));
        }
    }

    private void updateTaskCount(PlacementNode node, String serviceId, int oldCount, int newCount) {
        if (oldCount != newCount && strategy.spreads()) {
            taskCountsByService
                    .computeIfAbsent(serviceId, s -> new TaskCountIndex())
                    .move(node, oldCount, newCount);
            taskCountsByService.computeIfPresent(
                    serviceId, (s, taskCounts) -> taskCounts.isEmpty() ? null : taskCounts);
        }
    }

    public boolean contains(PlacementNode node) {
        return rankedNodes.containsKey(node);
    }

    public int size() {
        return rankedNodes.size();
    }

    public TaskCountIndex taskCounts(String serviceId) {
        return taskCountsByService.getOrDefault(serviceId, NO_TASKS);
    }

    /** Iterates over the nodes in rank order. If the order changes, the iterator continues from its last position. */
    public Iterator<PlacementNode> inOrder() {
        return new Cursor();
    }

    private final class Cursor implements Iterator<PlacementNode> {

        private Iterator<RankedNode> remaining = nodesInRankOrder.iterator();
        private RankedNode last;
        private int expectedModCount = modCount;

        @Override
        public boolean hasNext() {
            if (expectedModCount != modCount) {
                remaining = last == null
                        ? nodesInRankOrder.iterator()
                        : nodesInRankOrder.tailSet(last, false).iterator();
                expectedModCount = modCount;
            }
            return remaining.hasNext();
        }

        @Override
        public PlacementNode next() {
            last = remaining.next();
            return last.node();
        }
    }

    /** Lists the contents in sorted order, so that equal pools have equal strings. */
    @Override
    public String toString() {
        return nodesInRankOrder + " " + new TreeMap<>(taskCountsByService);
    }
}
