package org.skep.api.swarm;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.osgi.annotation.versioning.ProviderType;
import org.skep.api.SkepException;
import org.skep.api.runtime.TaskUsage;

/**
 * A plug-in's access to the swarm. Each bundle gets its own instance of this service, which identifies the plug-in by
 * the bundle's symbolic name. The methods work on any manager, and fail with {@code NOT_A_MANAGER} on a worker.
 * Thread-safe.
 */
@ProviderType
public interface Swarm {

    /**
     * Returns the state, including all acknowledged changes.
     *
     * @throws SkepException {@code NO_LEADER}
     */
    SwarmView view() throws InterruptedException;

    /** Returns this manager's copy of the state, which may be stale. Does not contact the leader. */
    SwarmView localView();

    /** Like {@link #localView}, for code that also runs on workers. Returns empty if this node has no copy. */
    default Optional<SwarmView> findLocalView() {
        try {
            return Optional.of(localView());
        } catch (SkepException e) {
            return Optional.empty();
        }
    }

    /**
     * Runs a function on the calling thread, and commits the function's changes atomically. If an object that the
     * function changed, or read by its name or ID, has changed in the meantime, Skep runs the function again. The
     * function must therefore have no other effects. If the function throws, nothing is written.
     *
     * <p>In a command, the user needs at least the role {@code operator}. A transaction can have 4 MB of changes,
     * of which 256 KiB can be events.
     *
     * @return the result of the function
     * @throws SkepException {@code NO_LEADER}, {@code OUTCOME_UNKNOWN}, {@code FORBIDDEN},
     *     {@code QUOTA_EXCEEDED}, {@code OUT_OF_SEQUENCE} after repeated conflicts, or the error of an invalid change
     */
    <T> T compute(Function<SwarmTransaction, T> change) throws InterruptedException;

    /** Like {@link #compute}, without a result. */
    default void update(Consumer<SwarmTransaction> change) throws InterruptedException {
        compute(tx -> {
            change.accept(tx);
            return null;
        });
    }

    /** Measures running tasks, and returns the usage by task ID. Omits tasks whose nodes do not respond in time. */
    Map<String, TaskUsage> usage(List<String> taskIds) throws InterruptedException;

    /**
     * Calls the listener with this manager's copy of the state: once at the start, and after changes to the topics.
     * Calls are serial, on a thread of the watch, and one call may cover several changes. Unlike the other methods, this
     * method also works on a worker. Skep calls the listener only while the node is a manager.
     */
    Watch watch(Set<Topic> topics, Consumer<SwarmView> listener);

    /** Returns the time. Use this method instead of the system clock, so that tests can control the time. */
    Instant now();
}
