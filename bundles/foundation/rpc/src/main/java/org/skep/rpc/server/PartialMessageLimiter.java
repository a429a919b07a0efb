package org.skep.rpc.server;

import io.grpc.Context;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.util.concurrent.EventExecutorGroup;
import java.time.Duration;

/**
 * Limits partially received messages, so that slow clients cannot exhaust memory. A unary request must arrive within a
 * timeout after the service starts reading the request. A stream message must be complete within the same timeout after
 * the message's first bytes arrive. The memory held by all partial messages is limited too.
 */
final class PartialMessageLimiter extends ServerStreamTracer.Factory implements ServerInterceptor {

    /**
     * The limits.
     *
     * @param timeout the time allowed for one request or message
     * @param bytes the quota for nodes
     * @param anonymousBytes the quota for clients without a certificate
     */
    record Limits(Duration timeout, FairQuota.Limits bytes, FairQuota.Limits anonymousBytes) {
        static Limits defaults() {
            return new Limits(
                    Duration.ofSeconds(10),
                    new FairQuota.Limits(64 << 20, 32 << 20),
                    new FairQuota.Limits(16 << 20, 1 << 20));
        }
    }

    private static final Context.Key<CallTracer> TRACER_KEY = Context.key("skep-incoming");

    private final TimeoutTracker<CallTracer> timeouts;
    private final FairQuota bytes;
    private final FairQuota anonymousBytes;

    PartialMessageLimiter(EventExecutorGroup timers, Limits limits) {
        this.timeouts = new TimeoutTracker<>(
                timers,
                limits.timeout(),
                tracer -> tracer.abort(Status.DEADLINE_EXCEEDED, "timed out waiting for the complete request"));
        this.bytes = new FairQuota(limits.bytes());
        this.anonymousBytes = new FairQuota(limits.anonymousBytes());
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        return new CallTracer();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        CallTracer tracer = TRACER_KEY.get();
        AbortableServerCall<Q, A> abortable = new AbortableServerCall<>(call) {
            @Override
            public void request(int messages) {
                tracer.onRequested();
                super.request(messages);
            }
        };
        tracer.begin(abortable);
        return new SimpleForwardingServerCallListener<>(next.startCall(abortable, headers)) {
            @Override
            public void onHalfClose() {
                tracer.end();
                super.onHalfClose();
            }
        };
    }

    /** Tracks the received bytes of one call. */
    private final class CallTracer extends ServerStreamTracer {

        private FairQuota.Lease lease;
        private AbortableServerCall<?, ?> call;
        private boolean unary;
        private boolean done;

        @Override
        public Context filterContext(Context context) {
            return context.withValue(TRACER_KEY, this);
        }

        @Override
        public void serverCallStarted(ServerCallInfo<?, ?> started) {
            ConnectionLimiter.RemotePeer peer = started.getAttributes().get(ConnectionLimiter.PEER);
            FairQuota quota = peer.identity().isPresent() ? bytes : anonymousBytes;
            lease = quota.newLease(
                    peer.host(), () -> abort(Status.RESOURCE_EXHAUSTED, "too many bytes of incomplete messages"));
        }

        void begin(AbortableServerCall<?, ?> started) {
            call = started;
            unary = started.getMethodDescriptor().getType().clientSendsOneMessage();
        }

        /**
         * Starts the timeout of a unary request when the service asks for the message, because gRPC reads nothing
         * before then.
         */
        void onRequested() {
            if (unary) {
                startTimeout();
            }
        }

        @Override
        public void inboundMessage(int number) {
            startTimeout();
        }

        @Override
        public void inboundWireSize(long size) {
            if (!lease.acquire(size)) {
                abort(Status.RESOURCE_EXHAUSTED, "too many bytes of incomplete messages");
            }
        }

        @Override
        public void inboundMessageRead(int number, long wire, long uncompressed) {
            // A unary request stays in memory until the caller half-closes.
            if (!unary) {
                release();
            }
        }

        @Override
        public void streamClosed(Status status) {
            end();
        }

        /** Called when no more messages will arrive. */
        void end() {
            synchronized (this) {
                done = true;
            }
            release();
        }

        private synchronized void startTimeout() {
            if (!done) {
                timeouts.begin(this);
            }
        }

        private void release() {
            timeouts.end(this);
            if (lease != null) {
                lease.release();
            }
        }

        private void abort(Status status, String description) {
            call.abort(status.withDescription(description));
        }
    }
}
