package org.skep.api.runtime;

/**
 * The runtime that this node uses. The runtime stays the same across restarts unless an operator changes it. This
 * service is available while the runtime's driver is registered, whether or not the node is in a swarm.
 */
public interface NodeRuntime {

    /** The driver's name, such as {@code docker}. */
    String name();

    /** Returns the driver, which does not change while this service is registered. */
    RuntimeDriver driver();
}
