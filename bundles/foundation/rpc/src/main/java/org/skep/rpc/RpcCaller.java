package org.skep.rpc;

import io.grpc.Context;
import java.util.Optional;
import org.skep.api.node.NodeIdentity;

/**
 * The caller of the RPC that is being served.
 *
 * @param identity from the client certificate; empty for an anonymous caller
 * @param address the caller's host and port
 * @param instance the calling daemon's instance ID; empty if not sent, as with Docker Engines
 * @param forwardedBy the node ID of the manager that forwarded the call; empty for a direct call
 */
public record RpcCaller(Optional<NodeIdentity> identity, String address, String instance, String forwardedBy) {

    private static final Context.Key<RpcCaller> CURRENT = Context.key("skep-caller");

    /**
     * Returns the caller of the current RPC. Available in service methods, and wherever their {@link Context} is
     * propagated.
     *
     * @throws IllegalStateException outside an RPC handler
     */
    public static RpcCaller current() {
        RpcCaller caller = CURRENT.get();
        if (caller == null) {
            throw new IllegalStateException("the caller's identity is available only inside an RPC handler");
        }
        return caller;
    }

    /** Returns a context in which {@link #current} returns this caller. */
    public Context in(Context context) {
        return context.withValue(CURRENT, this);
    }

    /** Describes the caller for log lines. */
    @Override
    public String toString() {
        String name = identity.map(node -> (node.manager() ? "manager " : "worker ") + node.nodeId())
                .orElse("an anonymous client");
        return name + " at " + address + (forwardedBy.isEmpty() ? "" : " through " + forwardedBy);
    }
}
