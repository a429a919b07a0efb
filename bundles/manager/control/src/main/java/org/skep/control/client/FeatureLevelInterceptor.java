package org.skep.control.client;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;
import org.skep.control.server.endpoint.LocalControl;

/**
 * Rejects requests that use a feature that some manager does not support. The calling manager does the check, because
 * the leader may be one of the older managers.
 */
record FeatureLevelInterceptor(LocalControl local) implements ClientInterceptor {

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void sendMessage(Q request) {
                local.checkFeatureLevel((Message) request);
                super.sendMessage(request);
            }
        };
    }
}
