package org.skep.store.loop;

import java.util.List;
import org.skep.store.Change;
import org.skep.store.View;

/**
 * Moves the swarm toward its desired state. A reconciler must be idempotent, because a change may be delivered twice,
 * and must prefer the store to its own cached state. A reconciler is called on one thread.
 */
public interface Reconciler {

    /** Called once, before anything else. */
    default void attach(Timers timers) {}

    /** Starts or restarts from the given state. All cached state must be discarded. */
    void resync(View view) throws InterruptedException;

    /**
     * Handles changes to the store.
     *
     * @param view the state after the changes
     * @param changes in order, possibly from several transactions
     */
    void changed(View view, List<Change> changes) throws InterruptedException;
}
