package org.skep.rpc.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultEventExecutorGroup;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.skep.api.node.NodeIdentity;
import org.skep.protocol.DispatcherGrpc;
import org.skep.protocol.LogBrokerGrpc;

class PartialMessageLimiterTest {

    private static final Optional<NodeIdentity> WORKER = Optional.of(new NodeIdentity("w1", false, "cluster"));
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final Duration SHORT = Duration.ofSeconds(1);

    private final DefaultEventExecutorGroup timers = new DefaultEventExecutorGroup(1);

    @AfterEach
    void stop() {
        timers.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    private PartialMessageLimiter limiter(Duration within) {
        return new PartialMessageLimiter(
                timers,
                new PartialMessageLimiter.Limits(
                        within, new FairQuota.Limits(1_000, 600), new FairQuota.Limits(100, 60)));
    }

    @Test
    void missingRequestTimesOut() throws Exception {
        PartialMessageLimiter limiter = limiter(SHORT);
        FakeCall<?> unread = new FakeCall<>(limiter, DispatcherGrpc.getHeartbeatMethod(), WORKER);
        FakeCall<?> call = new FakeCall<>(limiter, DispatcherGrpc.getHeartbeatMethod(), WORKER);

        call.served.request(1);

        assertThat(call.ended.take().getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
        assertThat(unread.ended)
                .as("a request that the service has not started to read")
                .isEmpty();
    }

    @Test
    void eachRequestHasItsOwnTimeout() throws Exception {
        PartialMessageLimiter limiter = limiter(SHORT);
        FakeCall<?> whole = new FakeCall<>(limiter, DispatcherGrpc.getHeartbeatMethod(), WORKER);
        FakeCall<?> first = new FakeCall<>(limiter, DispatcherGrpc.getHeartbeatMethod(), WORKER);
        FakeCall<?> second = new FakeCall<>(limiter, DispatcherGrpc.getHeartbeatMethod(), WORKER);
        whole.served.request(1);
        first.served.request(1);
        whole.listener.onHalfClose();
        assertThat(first.ended.take().getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);

        second.served.request(1);

        assertThat(second.ended.take().getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
        assertThat(whole.ended).isEmpty();
    }

    @Test
    void incompleteMessageEndsItsStream() throws Exception {
        PartialMessageLimiter limiter = limiter(SHORT);
        FakeCall<?> quiet = new FakeCall<>(limiter, LogBrokerGrpc.getPublishLogsMethod(), WORKER);
        quiet.message(10);
        FakeCall<?> call = new FakeCall<>(limiter, LogBrokerGrpc.getPublishLogsMethod(), WORKER);
        call.message(10);

        call.tracer.inboundMessage(1);
        call.tracer.inboundWireSize(10);

        assertThat(call.ended.take().getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
        assertThat(quiet.ended).as("between messages").isEmpty();
    }

    @Test
    void limitsBufferedBytesPerAddress() throws Exception {
        PartialMessageLimiter limiter = limiter(LONG);
        for (int i = 0; i < 5; i++) {
            FakeCall<?> whole = new FakeCall<>(limiter, DispatcherGrpc.getHeartbeatMethod(), WORKER);
            whole.message(500);
            whole.listener.onHalfClose();
            assertThat(whole.ended).isEmpty();
        }
        FakeCall<?> part = new FakeCall<>(limiter, DispatcherGrpc.getHeartbeatMethod(), WORKER);
        part.tracer.inboundMessage(0);
        part.tracer.inboundWireSize(500);
        FakeCall<?> stranger = new FakeCall<>(limiter, DispatcherGrpc.getHeartbeatMethod(), Optional.empty());
        stranger.tracer.inboundMessage(0);
        stranger.tracer.inboundWireSize(61);
        assertThat(stranger.ended.take().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);

        FakeCall<?> more = new FakeCall<>(limiter, LogBrokerGrpc.getPublishLogsMethod(), WORKER);
        more.tracer.inboundMessage(0);
        more.tracer.inboundWireSize(101);

        assertThat(more.ended.take().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(part.ended).isEmpty();
        part.tracer.streamClosed(Status.CANCELLED);
        new FakeCall<>(limiter, LogBrokerGrpc.getPublishLogsMethod(), WORKER).message(600);
    }

    /** A call whose service never responds. */
    private static final class FakeCall<Q> extends ServerCall<Q, Object> {

        final BlockingQueue<Status> ended = new LinkedBlockingQueue<>();
        final ServerStreamTracer tracer;
        final ServerCall.Listener<Q> listener;
        ServerCall<Q, Object> served;
        private final MethodDescriptor<Q, Object> method;
        private final Attributes attributes;

        @SuppressWarnings("unchecked")
        FakeCall(PartialMessageLimiter limiter, MethodDescriptor<Q, ?> method, Optional<NodeIdentity> peer)
                throws Exception {
            this.method = (MethodDescriptor<Q, Object>) method;
            attributes = Attributes.newBuilder()
                    .set(ConnectionLimiter.PEER, new ConnectionLimiter.RemotePeer(peer, "10.0.0.1", 1))
                    .build();
            tracer = limiter.newServerStreamTracer(method.getFullMethodName(), new Metadata());
            tracer.serverCallStarted(new Info());
            listener = tracer.filterContext(Context.ROOT)
                    .call(() -> limiter.interceptCall(this, new Metadata(), this::serve));
        }

        private ServerCall.Listener<Q> serve(ServerCall<Q, Object> call, Metadata headers) {
            served = call;
            return new ServerCall.Listener<>() {};
        }

        private final class Info extends ServerStreamTracer.ServerCallInfo<Q, Object> {
            @Override
            public MethodDescriptor<Q, Object> getMethodDescriptor() {
                return method;
            }

            @Override
            public Attributes getAttributes() {
                return attributes;
            }

            @Override
            public String getAuthority() {
                return "";
            }
        }

        void message(int bytes) {
            tracer.inboundMessage(0);
            tracer.inboundWireSize(bytes);
            tracer.inboundMessageRead(0, bytes, bytes);
        }

        @Override
        public void request(int messages) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(Object message) {}

        @Override
        public void close(Status status, Metadata trailers) {
            ended.add(status);
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<Q, Object> getMethodDescriptor() {
            return method;
        }

        @Override
        public Attributes getAttributes() {
            return attributes;
        }
    }
}
