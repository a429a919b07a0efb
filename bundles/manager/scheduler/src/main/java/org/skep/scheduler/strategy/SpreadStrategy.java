package org.skep.scheduler.strategy;

import org.osgi.service.component.annotations.Component;
import org.skep.api.scheduling.NodeLoad;
import org.skep.api.scheduling.PlacementStrategy;

/** Prefers the node with the fewest tasks of the service, then the node with the fewest tasks in total. */
@Component(property = PlacementStrategy.PROPERTY + "=" + PlacementStrategy.DEFAULT)
public final class SpreadStrategy implements PlacementStrategy {

    @Override
    public double rank(NodeLoad node) {
        return node.activeTasks();
    }
}
