package org.skep.protocol.session;

import org.skep.protocol.NodeDescription;

/**
 * The manager side of the worker session. An OSGi service that represents either the manager in this JVM or a
 * connection to a remote manager.
 */
public interface Dispatcher {

    /**
     * Registers this node with the manager and opens its session.
     *
     * @param nodeId the node that opens the session
     * @param description the node's description
     * @param listener receives all messages from the manager, one call at a time
     */
    WorkerSession open(String nodeId, NodeDescription description, SessionListener listener);
}
