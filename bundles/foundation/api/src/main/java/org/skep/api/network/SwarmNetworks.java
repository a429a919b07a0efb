package org.skep.api.network;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Provides the overlay network topology that the managers send. This service is available while the node is in a swarm.
 * If no manager is reachable, including after a daemon restart, it provides the last known topology.
 */
public interface SwarmNetworks {

    /** Returns the current snapshot. */
    NetworkMap now();

    /**
     * Whether a manager has sent the topology since the daemon started. Until then, {@link #now} returns the topology
     * that was last saved to disk. The saved topology may be older than the networks that a driver has already set up.
     */
    default boolean isCurrent() {
        return true;
    }

    /**
     * Subscribes to changes: calls {@code listener} after each change, until the returned registration is closed. The
     * listener must not block.
     */
    Follower follow(Runnable listener);

    /**
     * Like {@link #follow(Runnable)}, for a component that routes connections to tasks. Before the node stops a task,
     * the node waits for a limited time until the component has applied a map in which the task is not serving.
     *
     * @param applied returns the map that the component's routes reflect, or empty if the routes are unknown, as after
     *     a daemon restart. Called on other threads, and must not block.
     */
    default Follower follow(Runnable listener, Supplier<Optional<NetworkMap>> applied) {
        return follow(listener);
    }

    /** Lets a component delay the stop signal of this node's running tasks, until the registration is closed. */
    default Follower delayStops(StopDelay delay) {
        return () -> {};
    }

    /** Decides how long a task may finish its open requests. */
    @FunctionalInterface
    interface StopDelay {

        /**
         * Called repeatedly on other threads while the task waits, and must not block.
         *
         * @return the limit of the task's whole wait; zero once the task has no open requests
         */
        Duration limit(String serviceId, String taskId);
    }

    /**
     * Reports this host's standalone containers on overlay networks to the managers, which distribute them to all
     * hosts. Pass the complete list after each change.
     */
    default void joined(List<JoinedContainer> containers) {}

    /**
     * A standalone container on overlay networks.
     *
     * @param id the container ID
     * @param networks its attachments, by network ID
     */
    record JoinedContainer(String id, String name, String hostname, Map<String, NetworkMap.Attachment> networks) {
        public JoinedContainer {
            networks = Map.copyOf(networks);
        }
    }

    /** A listener registration. Close it to remove the listener. */
    interface Follower extends AutoCloseable {
        @Override
        void close();
    }
}
