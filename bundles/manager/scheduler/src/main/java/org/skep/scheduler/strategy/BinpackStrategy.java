package org.skep.scheduler.strategy;

import org.osgi.service.component.annotations.Component;
import org.skep.api.scheduling.NodeLoad;
import org.skep.api.scheduling.PlacementStrategy;

/** Prefers the node with the largest share of its CPU and memory reserved, then the node with the most tasks. */
@Component(property = PlacementStrategy.PROPERTY + "=" + BinpackStrategy.NAME)
public final class BinpackStrategy implements PlacementStrategy {

    static final String NAME = "binpack";

    /**
     * The weight of each task in the rank. It is smaller than the share of any reservation, so the number of tasks only
     * breaks ties. The lowest rank is preferred.
     */
    private static final double TASK_WEIGHT = 1e-12;

    @Override
    public double rank(NodeLoad node) {
        double cpu = share(node.reservedNanoCpus(), node.nanoCpus());
        double memory = share(node.reservedMemoryBytes(), node.memoryBytes());
        return -(cpu + memory) / 2 - node.activeTasks() * TASK_WEIGHT;
    }

    private static double share(long reserved, long total) {
        return total == 0 ? 0 : (double) reserved / total;
    }

    @Override
    public boolean spreadsServices() {
        return false;
    }
}
