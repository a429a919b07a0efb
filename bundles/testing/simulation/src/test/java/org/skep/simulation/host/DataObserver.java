package org.skep.simulation.host;

import org.skep.api.runtime.TaskMount;

/** Receives what happens to the data on the hosts and in the {@link BackupRepository}. */
public interface DataObserver {
    void mounted(Container container, TaskMount mount, Data data);

    default void restored(String volume, Data data) {}

    /** Runs after a host has removed a volume. */
    default void removed(String volume, Data data) {}

    /** @param current the data whose backup has applied the retention */
    default void expired(Data snapshot, Data current) {}

    /**
     * Runs before and after a host handles a request, and may throw an error of that request.
     *
     * @return false to leave the request without a response
     */
    default boolean responds(Host host) {
        return true;
    }
}
