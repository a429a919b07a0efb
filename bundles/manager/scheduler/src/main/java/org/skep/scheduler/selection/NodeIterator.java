package org.skep.scheduler.selection;

import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Set;
import org.skep.rules.placement.PlacementNode;
import org.skep.scheduler.index.NodePool;
import org.skep.scheduler.index.TaskCountIndex;

/**
 * Iterates over a pool in order of preference for one group of tasks: by the number of the service's tasks, then by
 * rank, with faulty nodes last. It is lazy and returns each node once, so tasks may be assigned during the iteration.
 */
public final class NodeIterator implements Iterator<NodeScore> {

    /**
     * If fewer than one in this many nodes have the current task count, those nodes are sorted by score. Otherwise
     * scanning the pool is cheaper, because the pool is already in rank order.
     */
    private static final int SPARSE_RATIO = 16;

    private final NodePool pool;
    private final NodeScorer scorer;
    private final Set<PlacementNode> returned = new HashSet<>();

    private int currentTaskCount = -1;
    /**
     * The number of nodes with the current task count that the iterator has not returned yet. Returned nodes are not
     * counted, because new assignments can raise them to this task count at any time.
     */
    private int remaining;

    private Iterator<PlacementNode> nodes = List.<PlacementNode>of().iterator();

    /** Null until all nodes that are not faulty have been returned. */
    private Iterator<PlacementNode> faultyNodes;

    private NodeScore next;

    public NodeIterator(NodePool pool, NodeScorer scorer) {
        this.pool = pool;
        this.scorer = scorer;
    }

    @Override
    public boolean hasNext() {
        if (next == null) {
            next = find();
        }
        return next != null;
    }

    @Override
    public NodeScore next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        NodeScore found = next;
        next = null;
        return found;
    }

    private NodeScore find() {
        while (faultyNodes == null) {
            while (remaining > 0 && nodes.hasNext()) {
                PlacementNode node = nodes.next();
                if (scorer.serviceTaskCount(node) == currentTaskCount && !returned.contains(node)) {
                    remaining--;
                    if (scorer.failureCount(node) == 0) {
                        returned.add(node);
                        return scorer.score(node);
                    }
                }
            }
            advanceToNextCount();
        }
        return faultyNodes.hasNext() ? scorer.score(faultyNodes.next()) : null;
    }

    private void advanceToNextCount() {
        TaskCountIndex counts = pool.taskCounts(scorer.serviceId());
        Integer nextTaskCount = currentTaskCount < 0 ? Integer.valueOf(0) : counts.nextCountAbove(currentTaskCount);
        if (nextTaskCount == null || returned.size() == pool.size()) {
            faultyNodes = sorted(scorer.faultyNodes().keySet().stream()
                    .filter(pool::contains)
                    .toList());
            return;
        }
        currentTaskCount = nextTaskCount;
        remaining = currentTaskCount == 0
                ? pool.size() - counts.nodeCount()
                : counts.nodesWith(currentTaskCount).size();
        nodes = currentTaskCount > 0 && remaining * SPARSE_RATIO < pool.size()
                ? sorted(counts.nodesWith(currentTaskCount))
                : pool.inOrder();
    }

    private Iterator<PlacementNode> sorted(Collection<PlacementNode> unsorted) {
        List<NodeScore> scores = unsorted.stream().map(scorer::score).sorted().toList();
        return scores.stream().map(NodeScore::node).iterator();
    }
}
