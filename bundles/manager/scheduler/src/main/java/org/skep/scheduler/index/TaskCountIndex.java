package org.skep.scheduler.index;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.skep.rules.placement.PlacementNode;

/** Groups the nodes of a pool by their number of tasks of one service. Nodes with no such task are not stored. */
public final class TaskCountIndex {

    private final NavigableMap<Integer, Set<PlacementNode>> nodesByCount = new TreeMap<>();
    private int nodeCount;

    void move(PlacementNode node, int oldCount, int newCount) {
        if (oldCount > 0) {
            Set<PlacementNode> oldBucket = nodesByCount.get(oldCount);
            oldBucket.remove(node);
            if (oldBucket.isEmpty()) {
                nodesByCount.remove(oldCount);
            }
            nodeCount--;
        }
        if (newCount > 0) {
            nodesByCount
                    .computeIfAbsent(newCount, count -> new LinkedHashSet<>())
                    .add(node);
            nodeCount++;
        }
    }

    /** Returns the number of nodes that have tasks of the service. */
    public int nodeCount() {
        return nodeCount;
    }

    boolean isEmpty() {
        return nodeCount == 0;
    }

    public Set<PlacementNode> nodesWith(int count) {
        return nodesByCount.getOrDefault(count, Set.of());
    }

    /** Returns the next higher task count that any node has, or null. */
    public Integer nextCountAbove(int count) {
        return nodesByCount.higherKey(count);
    }

    @Override
    public String toString() {
        Map<Integer, List<String>> sorted = new TreeMap<>();
        nodesByCount.forEach((count, bucket) -> sorted.put(
                count, bucket.stream().map(PlacementNode::nodeId).sorted().toList()));
        return sorted.toString();
    }
}
