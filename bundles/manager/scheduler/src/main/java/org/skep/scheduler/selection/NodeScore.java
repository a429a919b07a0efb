package org.skep.scheduler.selection;

import java.util.Comparator;
import org.skep.rules.placement.PlacementNode;

/**
 * A node's current score for one group of tasks. The best score sorts first.
 *
 * @param failureCount the group's recent failures on the node; 0 below the faulty threshold
 * @param serviceTaskCount the node's number of tasks of the service; 0 if the strategy does not spread
 */
public record NodeScore(int failureCount, int serviceTaskCount, double rank, PlacementNode node)
        implements Comparable<NodeScore> {

    private static final Comparator<NodeScore> BEST_FIRST = Comparator.comparingInt(NodeScore::failureCount)
            .thenComparingInt(NodeScore::serviceTaskCount)
            .thenComparingDouble(NodeScore::rank)
            .thenComparing(score -> score.node().nodeId());

    @Override
    public int compareTo(NodeScore other) {
        return BEST_FIRST.compare(this, other);
    }
}
