package org.skep.api.scheduling;

/**
 * Ranks nodes for the services that select this strategy with {@code --placement-strategy}. Register the strategy as a
 * component with the property {@code skep.strategy=<name>}. If a service's strategy is missing, the service's tasks
 * stay pending until the strategy is registered.
 *
 * <p>A strategy only ranks nodes. The scheduler checks reservations, constraints and ports itself, so the strategy is
 * also called for nodes that are full. Nodes where the service's tasks keep failing come last, regardless of rank.
 *
 * <p>The leader's scheduler calls the strategy on one thread, whenever the tasks of a node change. Methods must not
 * block, and must return the same result for the same input. If a method throws or returns NaN, the service's tasks
 * stay pending, with the error as the reason.
 */
public interface PlacementStrategy {

    /** The service property that holds a strategy's name. */
    String PROPERTY = "skep.strategy";

    /** The name of the default strategy. */
    String DEFAULT = "spread";

    /** Returns the rank of a node. The node with the lowest rank is tried first, and ties go to the lowest node ID. */
    double rank(NodeLoad node);

    /**
     * Whether nodes with fewer tasks of the service come first, so that the rank only breaks ties. Services with such a
     * strategy also take part in rebalancing.
     */
    default boolean spreadsServices() {
        return true;
    }
}
