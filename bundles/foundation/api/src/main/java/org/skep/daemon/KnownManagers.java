package org.skep.daemon;

import java.util.List;

/**
 * The last known addresses of the swarm's managers, stored across restarts. This service is available while the node is
 * in a swarm. Thread-safe.
 */
public interface KnownManagers {

    /**
     * Returns the managers, including this node if it is one. The list may contain managers that no longer exist, and
     * is never empty while the swarm has managers.
     */
    List<Manager> all();

    /** Replaces the list. An empty list is ignored, because the node could never reconnect without an address. */
    void update(List<Manager> managers);

    /**
     * Subscribes to changes: calls {@code listener} after each change, on the thread that made the change, until the
     * returned registration is closed.
     */
    Follower follow(Runnable listener);

    /**
     * A manager.
     *
     * @param nodeId empty if only the address is known, such as after {@code swarm join}
     */
    record Manager(String nodeId, Endpoint address) {}

    /** A listener registration. Close it to remove the listener. */
    interface Follower extends AutoCloseable {
        @Override
        void close();
    }
}
