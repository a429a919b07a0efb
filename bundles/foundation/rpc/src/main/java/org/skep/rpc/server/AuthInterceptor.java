package org.skep.rpc.server;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.Optional;
import org.skep.api.node.NodeIdentity;
import org.skep.rpc.RpcCaller;
import org.skep.rpc.transport.RpcHeaders;

/** Identifies the caller of each call and rejects unauthorized calls. */
final class AuthInterceptor implements ServerInterceptor {

    private final String clusterId;
    private final NodeDirectory nodes;
    private final RejectionLog log;

    AuthInterceptor(String clusterId, NodeDirectory nodes, RejectionLog log) {
        this.clusterId = clusterId;
        this.nodes = nodes;
        this.log = log;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        ConnectionLimiter.RemotePeer peer = call.getAttributes().get(ConnectionLimiter.PEER);
        RpcCaller caller = caller(peer, headers);
        String method = call.getMethodDescriptor().getFullMethodName();
        if (!caller.forwardedBy().isEmpty() && !nodes.hasState()) {
            // Without the cluster state, this manager cannot check that the forwarding node is still a manager.
            call.close(
                    Status.UNAVAILABLE.withDescription(
                            "this manager has no state yet and cannot accept forwarded calls"),
                    new Metadata());
            return new ServerCall.Listener<>() {};
        }
        Optional<Status> rejection = checkForwarder(peer, headers)
                // UNAVAILABLE, so that the original caller tries another manager.
                .map(Status.UNAVAILABLE::withDescription)
                .or(() -> checkAccess(caller, AuthorizationPolicy.forMethod(method))
                        .map(Status.PERMISSION_DENIED::withDescription));
        if (rejection.isPresent()) {
            log.logRejected(
                    hostOf(caller.address()),
                    method + " for " + caller + ": " + rejection.get().getDescription());
            call.close(rejection.get(), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        return Contexts.interceptCall(caller.in(Context.current()), call, headers, next);
    }

    /**
     * Returns the caller. For a call forwarded by a manager of this swarm, the identity in the forwarding headers is
     * trusted.
     */
    private RpcCaller caller(ConnectionLimiter.RemotePeer peer, Metadata headers) {
        String instance = headerOrEmpty(headers, RpcHeaders.INSTANCE);
        boolean forwarded = isForwarded(headers);
        Optional<NodeIdentity> forwardingManager = peer.identity().filter(node -> node.manager() && isInSwarm(node));
        if (forwarded && forwardingManager.isPresent()) {
            String node = headerOrEmpty(headers, RpcHeaders.FORWARDED_CN);
            Optional<NodeIdentity> identity = node.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new NodeIdentity(
                            node,
                            NodeIdentity.MANAGER_UNIT.equals(headers.get(RpcHeaders.FORWARDED_OU)),
                            headerOrEmpty(headers, RpcHeaders.FORWARDED_ORG)));
            return new RpcCaller(
                    identity,
                    headerOrEmpty(headers, RpcHeaders.REMOTE_ADDRESS),
                    instance,
                    forwardingManager.get().nodeId());
        }
        return new RpcCaller(peer.identity(), peer.address(), instance, "");
    }

    private static boolean isForwarded(Metadata headers) {
        return "true".equals(headers.get(RpcHeaders.FORWARDED));
    }

    /**
     * Returns the reason to reject a call that a demoted or removed manager forwards. The former manager's certificate
     * is still valid, so trusting the forwarding headers would let the former manager impersonate any node. Treating
     * the call as the forwarder's own call is not safe either, because the original caller would receive the data of
     * the forwarding node.
     */
    private Optional<String> checkForwarder(ConnectionLimiter.RemotePeer peer, Metadata headers) {
        return peer.identity()
                .filter(node -> isForwarded(headers) && node.manager() && isInSwarm(node))
                .filter(node -> nodes.isRemoved(node) || nodes.isDemoted(node))
                .map(node -> "node " + node.nodeId() + " is no longer a manager and cannot forward calls");
    }

    /** Returns the reason if the caller is not authorized. */
    private Optional<String> checkAccess(RpcCaller caller, AuthorizationPolicy access) {
        if (access == AuthorizationPolicy.ANYONE) {
            return Optional.empty();
        }
        if (caller.identity().isEmpty()) {
            return Optional.of("a certificate of this swarm is required");
        }
        NodeIdentity node = caller.identity().get();
        if (!isInSwarm(node)) {
            return Optional.of("the certificate belongs to another swarm");
        }
        if (access != AuthorizationPolicy.CURRENT_OR_REMOVED_NODE && nodes.isRemoved(node)) {
            return Optional.of("node " + node.nodeId() + " was removed from the swarm");
        }
        if (access == AuthorizationPolicy.MANAGER && (!node.manager() || nodes.isDemoted(node))) {
            return Optional.of("this call requires a manager, and node " + node.nodeId() + " is not a manager");
        }
        return Optional.empty();
    }

    private boolean isInSwarm(NodeIdentity node) {
        return node.clusterId().equals(clusterId);
    }

    private static String headerOrEmpty(Metadata headers, Metadata.Key<String> key) {
        String value = headers.get(key);
        return value == null ? "" : value;
    }

    private static String hostOf(String address) {
        int colonIndex = address.lastIndexOf(':');
        return colonIndex < 0 ? address : address.substring(0, colonIndex);
    }
}
