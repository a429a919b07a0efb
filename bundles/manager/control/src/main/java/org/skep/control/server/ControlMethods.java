package org.skep.control.server;

/**
 * An OSGi service that serves some methods of the Control API's gRPC service. Any bundle may register such a service.
 * Calls are authorized before they reach a handler, and again by {@link ManagerStore}.
 *
 * <p>The service must not require a node role or {@code Control}, and its bundle must start before {@code
 * org.skep.node}. The methods are then available whenever the node is a manager.
 */
public interface ControlMethods {
    void register(MethodBindings api);
}
