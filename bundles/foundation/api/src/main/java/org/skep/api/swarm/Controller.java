package org.skep.api.swarm;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * A loop that Skep runs on the leader. Register an implementation as a service. Each controller has its own thread, so
 * a controller may block, and needs no locks for its own fields. {@code plugin ps} shows the controller's state.
 *
 * <p>If a method throws, Skep starts the controller again after a back-off. If {@link #reconcile} takes longer than a
 * minute, Skep interrupts the thread and rejects further writes of that call. Skep logs exceptions and shows them to
 * all users, so their messages must not contain secret values.
 */
public interface Controller {

    /** Returns a name that is unique within the plug-in. */
    String name();

    /** Returns the changes that cause a call of {@link #reconcile}, which include the controller's own changes. */
    Set<Topic> topics();

    /** Returns the modes in which Skep does not call {@link #reconcile}. A rehearsal must not affect other systems. */
    default Set<RestoreMode> pausedIn() {
        return Set.of();
    }

    /**
     * Called before the first {@link #reconcile} of each leadership, and after a failure. Discard state in memory here,
     * because another leader may have acted in the meantime.
     */
    default void start() {}

    /** Override this method instead of {@link #start()} if the controller has work that can exceed the time limit. */
    default void start(Operations operations) {
        start();
    }

    /**
     * Compares the state with the desired state, and makes the necessary changes. Called at the start, after changes,
     * and when the returned delay has passed. One call may cover several changes. A call that a change causes starts at
     * least 100 ms after the previous call. Use a {@link WorkQueue} to process only the objects that have changed.
     *
     * @param swarm rejects writes with {@code NO_LEADER}, and closes its watches, once this leadership has ended or
     *     the controller has failed. The {@code Swarm} service gives no such protection.
     * @return the longest delay until the next call; empty to wait for a change
     */
    Optional<Duration> reconcile(Swarm swarm) throws InterruptedException;
}
