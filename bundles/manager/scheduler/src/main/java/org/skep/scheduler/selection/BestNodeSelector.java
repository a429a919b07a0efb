package org.skep.scheduler.selection;

import java.util.Iterator;
import java.util.PriorityQueue;
import org.skep.rules.placement.NodeFilter;
import org.skep.rules.placement.PlacementNode;
import org.skep.rules.placement.TaskRequirements;

/**
 * Selects the best node for each task of a group by merging two sorted sources: the nodes that have not been selected
 * yet, and the nodes that have been selected and then scored again.
 */
public final class BestNodeSelector implements NodeSelector {

    private final TaskRequirements requirements;
    private final NodeScorer scorer;
    private final Iterator<NodeScore> unused;
    private final PriorityQueue<NodeScore> used = new PriorityQueue<>();
    private NodeScore firstUnused;
    private PlacementNode lastSelected;

    /** @param unused the suitable nodes, best first */
    public BestNodeSelector(TaskRequirements requirements, NodeScorer scorer, Iterator<NodeScore> unused) {
        this.requirements = requirements;
        this.scorer = scorer;
        this.unused = unused;
    }

    @Override
    public PlacementNode next() {
        if (lastSelected != null) {
            used.add(scorer.score(lastSelected));
        }
        NodeScore candidate = pollBest();
        while (candidate != null && !NodeFilter.hasCapacity(candidate.node(), requirements)) {
            candidate = pollBest();
        }
        lastSelected = candidate == null ? null : candidate.node();
        return lastSelected;
    }

    private NodeScore pollBest() {
        if (firstUnused == null && unused.hasNext()) {
            firstUnused = unused.next();
        }
        if (firstUnused == null || !used.isEmpty() && used.peek().compareTo(firstUnused) < 0) {
            return used.poll();
        }
        NodeScore candidate = firstUnused;
        firstUnused = null;
        return candidate;
    }
}
