package org.skep.control;

import java.time.Duration;
import org.skep.control.status.ServiceState;

/** Watches the status of services. */
public interface ServiceChanges {

    /** Starts a watch. Its first result is the current status. */
    Follower follow(String serviceId);

    /** A watch on one service. Not thread-safe. */
    interface Follower extends AutoCloseable {

        /**
         * Waits until the status differs from the last returned status. Intermediate states may be skipped.
         *
         * @return null if {@code timeout} passes without a change
         * @throws org.skep.api.SkepException {@code NOT_FOUND} once the service is removed
         */
        ServiceState next(Duration timeout) throws InterruptedException;

        @Override
        void close();
    }
}
