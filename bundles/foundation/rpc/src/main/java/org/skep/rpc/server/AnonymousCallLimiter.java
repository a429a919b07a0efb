package org.skep.rpc.server;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;

/** Limits the number of concurrent calls from clients without a certificate. */
final class AnonymousCallLimiter implements ServerInterceptor {

    private static final FairQuota.Limits LIMITS = new FairQuota.Limits(1_024, 256);
    private static final Status TOO_MANY =
            Status.RESOURCE_EXHAUSTED.withDescription("too many calls without a certificate");

    private final FairQuota calls = new FairQuota(LIMITS);

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        ConnectionLimiter.RemotePeer peer = call.getAttributes().get(ConnectionLimiter.PEER);
        if (peer.identity().isPresent()) {
            return next.startCall(call, headers);
        }
        AbortableServerCall<Q, A> abortable = new AbortableServerCall<>(call);
        FairQuota.Lease lease = calls.newLease(peer.host(), () -> abortable.abort(TOO_MANY));
        if (!lease.acquire(1)) {
            abortable.abort(TOO_MANY);
            return new ServerCall.Listener<>() {};
        }
        return new SimpleForwardingServerCallListener<>(next.startCall(abortable, headers)) {
            @Override
            public void onCancel() {
                lease.release();
                super.onCancel();
            }

            @Override
            public void onComplete() {
                lease.release();
                super.onComplete();
            }
        };
    }
}
