package org.skep.api.swarm;

import java.time.Duration;
import java.util.Set;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Runs the work of a {@link Controller} that can take longer than a minute. Each operation has its own thread. Skep
 * calls the controller when an operation ends, and interrupts all operations when the leadership ends or the controller
 * fails or stops. Store the progress in resources, so that the next leader can repeat the operation. Thread-safe.
 */
@ProviderType
public interface Operations {

    /** The work of an operation. Skep logs exceptions, and does not repeat the work. */
    @FunctionalInterface
    interface Work {

        /** @param swarm rejects writes under the same conditions as the argument of {@link Controller#reconcile} */
        void run(Swarm swarm) throws InterruptedException;
    }

    /**
     * Starts an operation, unless the controller already runs an operation with this name.
     *
     * @param timeout after this time, Skep interrupts the thread. The operation can still record the failure.
     * @return whether the operation was started
     */
    boolean start(String name, Duration timeout, Work work);

    /** Returns the names of the operations that have not ended, including interrupted operations. */
    Set<String> running();

    /** Interrupts an operation, if the operation is running. Does not wait. */
    void cancel(String name);
}
