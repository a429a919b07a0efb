package org.skep.dispatcher.session;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import org.skep.api.SkepException;
import org.skep.api.node.NodeIdentity;
import org.skep.daemon.Endpoint;
import org.skep.protocol.session.SessionMetadata;
import org.skep.rpc.RpcCaller;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies the session headers of a node's call into the gRPC context. */
public final class SessionHeaderInterceptor implements ServerInterceptor {

    private static final Logger LOG = LoggerFactory.getLogger(SessionHeaderInterceptor.class);
    private static final int MAX_LOGGED_LENGTH = 80;
    private static final Context.Key<DisconnectNotice> DISCONNECT_NOTICE =
            Context.keyWithDefault("skep-goodbye", DisconnectNotice.NONE);
    private static final Context.Key<String> REPORTED_MANAGER_ADDRESS = Context.keyWithDefault("skep-manager-addr", "");

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String address = headers.get(SessionMetadata.MANAGER_ADDRESS);
        Context context = Context.current()
                .withValues(
                        REPORTED_MANAGER_ADDRESS,
                        address == null ? "" : address,
                        DISCONNECT_NOTICE,
                        disconnectNotice(headers.get(SessionMetadata.GOODBYE)));
        return Contexts.interceptCall(context, call, headers, next);
    }

    private static DisconnectNotice disconnectNotice(String header) {
        if (header == null) {
            return DisconnectNotice.NONE;
        }
        return header.equals("leave") ? DisconnectNotice.LEAVING : DisconnectNotice.STOPPING;
    }

    /** Returns the disconnect notice of the current call. */
    public static DisconnectNotice disconnectNotice() {
        return DISCONNECT_NOTICE.get();
    }

    /** Returns the peer of the current call. */
    public static SessionPeer peer(RpcCaller caller) {
        String host = caller.address().isEmpty()
                ? ""
                : Endpoint.parse(caller.address(), Endpoint.MANAGER_PORT).host();
        return new SessionPeer(
                caller.instance(), host, managerAddress(REPORTED_MANAGER_ADDRESS.get()), /* local= */ false);
    }

    /** @return an empty string if the reported address is missing or invalid */
    private static String managerAddress(String reported) {
        if (reported.isEmpty()) {
            return "";
        }
        try {
            Endpoint address = Endpoint.parse(reported, Endpoint.MANAGER_PORT);
            // Raft listens on the manager port plus one. This call throws if that port is out of range.
            address.raft();
            return address.toString();
        } catch (SkepException | IllegalArgumentException e) {
            LOG.warn("Node {} reported the invalid manager address '{}'; ignoring it", caller(), truncate(reported));
            return "";
        }
    }

    private static String caller() {
        return RpcCaller.current().identity().map(NodeIdentity::nodeId).orElse("?");
    }

    private static String truncate(String reported) {
        return reported.length() > MAX_LOGGED_LENGTH ? reported.substring(0, MAX_LOGGED_LENGTH) + "..." : reported;
    }
}
