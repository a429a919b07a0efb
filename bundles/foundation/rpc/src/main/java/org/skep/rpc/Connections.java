package org.skep.rpc;

import io.grpc.CallOptions;
import io.grpc.Channel;
import org.skep.daemon.Endpoint;
import org.skep.daemon.KnownManagers;

/**
 * Shared gRPC channels from this node to managers, using mutual TLS with the node's current certificate. The service is
 * present while {@link org.skep.api.node.NodeCredentials} is. Callers do not close the channels. Thread-safe.
 */
public interface Connections {
    /** Sends a call over the connection for file transfers. */
    CallOptions.Key<Boolean> BULK = CallOptions.Key.createWithDefault("bulk", false);

    /** Returns the channel to a manager. Calls fail immediately while the manager is unreachable. */
    Channel to(Endpoint manager);

    /** Returns the channel to the manager with this node ID in {@link KnownManagers}, or throws {@code NOT_FOUND}. */
    Channel to(String nodeId);
}
