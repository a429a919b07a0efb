package org.skep.store;

/**
 * Receives the failure of Raft while {@code swarm init}, {@code swarm join} or {@code swarm restore} starts a manager.
 * The service is registered only during that start. At any other time, such a failure stops the daemon.
 */
@FunctionalInterface
public interface ManagerStartListener {

    /** @return false if the command no longer waits, and therefore does not report the failure */
    boolean onFailure(String line);
}
