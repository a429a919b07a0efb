package org.skep.control.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import org.skep.control.access.Principal;
import org.skep.control.access.UserRules;
import org.skep.control.server.authz.CallAuthorization;
import org.skep.protocol.access.CallerIdentity;

/** Sends the identity of a user with every call. */
record CallerInterceptor(Principal caller, boolean limited, LocalNodeInfo node) implements ClientInterceptor {

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        boolean swarmUser = limited || !caller.keyIds().isEmpty() || !node.hasLocalUser(caller.user());
        CallerIdentity identity = CallerIdentity.newBuilder()
                .setUser(caller.user())
                .setRole(UserRules.stored(caller.role().get()))
                .setSwarmUser(swarmUser)
                .setLimited(limited)
                .addAllKeyIds(caller.keyIds())
                .setLocalUserId(swarmUser ? "" : node.localUserId(caller.user()))
                .build();
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<A> listener, Metadata headers) {
                headers.put(CallAuthorization.HEADER, identity);
                super.start(listener, headers);
            }
        };
    }
}
