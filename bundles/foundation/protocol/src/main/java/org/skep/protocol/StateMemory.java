package org.skep.protocol;

/** The heap that the swarm's state takes on this manager. */
public interface StateMemory {

    /** Returns the estimate that {@code info} shows, or 0 while this node has no state. */
    long usedBytes();
}
