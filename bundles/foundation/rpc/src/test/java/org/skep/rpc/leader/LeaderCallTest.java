package org.skep.rpc.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Eventually.eventually;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.skep.daemon.Endpoint;
import org.skep.protocol.DispatcherGrpc;
import org.skep.protocol.Service;
import org.skep.protocol.SessionMessage;
import org.skep.protocol.SessionRequest;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.Reference;
import org.skep.rpc.Connections;
import org.skep.rpc.testing.TestConsensus;
import org.skep.rpc.transport.RpcThreads;

class LeaderCallTest {

    private final RpcThreads threads = new RpcThreads();
    private final TestConsensus consensus = new TestConsensus("m2");
    private final Deque<Runnable> steps = new ArrayDeque<>();
    private Status end;

    @AfterEach
    void close() throws Exception {
        threads.close();
    }

    /** A thread pool may run its tasks in any order. */
    @Test
    void reportsLeaderChangeRegardlessOfCallbackOrder() throws Exception {
        LeaderTracker leaders = new LeaderTracker(threads);
        consensus.lead("m1");
        leaders.bindConsensus(consensus);
        leaders.bindConnections(new UnresponsiveManagers());
        MethodDescriptor<SessionRequest, SessionMessage> unread = DispatcherGrpc.getSessionMethod().toBuilder()
                .setSchemaDescriptor(null)
                .build();
        ClientCall<SessionRequest, SessionMessage> call = leaders.leader(
                        Optional.empty(), Optional::empty, Duration.ZERO)
                .newCall(unread, CallOptions.DEFAULT.withExecutor(steps::push));
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        end = status;
                    }
                },
                new Metadata());
        call.sendMessage(SessionRequest.getDefaultInstance());
        call.halfClose();

        consensus.lead("m3");
        runSteps();

        assertThat(end.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(end.getDescription()).isEqualTo("node m1 is no longer the leader");
    }

    /** The leader may have been waiting for an unresponsive node. */
    @Test
    void retriesOnNextLeaderAfterLateDisconnect() throws Exception {
        LeaderTracker leaders = new LeaderTracker(threads);
        consensus.lead("m1");
        leaders.bindConsensus(consensus);
        UnresponsiveManagers managers = new UnresponsiveManagers();
        leaders.bindConnections(managers);
        Duration patience = Duration.ofSeconds(2);
        ClientCall<Reference, Service> call = leaders.leader(Optional.empty(), Optional::empty, patience)
                .newCall(ControlGrpc.getGetServiceMethod(), CallOptions.DEFAULT.withExecutor(steps::push));
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        call.sendMessage(Reference.getDefaultInstance());
        call.halfClose();
        runSteps();
        long begun = System.nanoTime();
        eventually("the leader timeout has passed", () -> System.nanoTime() - begun > patience.toNanos());

        consensus.lead("m3");
        runSteps();

        assertThat(managers.called).containsExactly("m1", "m3");
    }

    /** When a leader is killed, gRPC reports UNKNOWN instead of UNAVAILABLE. */
    @Test
    void retriesUnsentCallOnNextLeader() throws Exception {
        LeaderTracker leaders = new LeaderTracker(threads);
        consensus.lead("m1");
        leaders.bindConsensus(consensus);
        UnresponsiveManagers managers = new UnresponsiveManagers();
        managers.disconnected = true;
        leaders.bindConnections(managers);
        MethodDescriptor<SessionRequest, SessionMessage> unread = DispatcherGrpc.getSessionMethod().toBuilder()
                .setSchemaDescriptor(null)
                .build();
        ClientCall<SessionRequest, SessionMessage> call = leaders.leader(
                        Optional.empty(), Optional::empty, Duration.ofMinutes(1))
                .newCall(unread, CallOptions.DEFAULT.withExecutor(steps::push));
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        call.sendMessage(SessionRequest.getDefaultInstance());
        call.halfClose();
        runSteps();

        managers.disconnected = false;
        consensus.lead("m3");
        runSteps();

        assertThat(managers.called).containsExactly("m1", "m3");
    }

    private void runSteps() {
        while (!steps.isEmpty()) {
            steps.pop().run();
        }
    }

    /** Managers that accept calls but never respond, or that are disconnected. */
    private static final class UnresponsiveManagers extends Channel implements Connections {

        private final List<String> called = new ArrayList<>();
        private boolean disconnected;

        @Override
        public Channel to(Endpoint manager) {
            return this;
        }

        @Override
        public Channel to(String nodeId) {
            called.add(nodeId);
            return this;
        }

        @Override
        public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
            return new ClientCall<>() {
                private Listener<A> listener;

                @Override
                public void start(Listener<A> to, Metadata headers) {
                    listener = to;
                    if (disconnected) {
                        to.onClose(Status.UNKNOWN.withDescription("channel closed"), new Metadata());
                        return;
                    }
                    options.getStreamTracerFactories()
                            .forEach(factory -> factory.newClientStreamTracer(
                                            ClientStreamTracer.StreamInfo.newBuilder()
                                                    .build(),
                                            headers)
                                    .outboundHeaders());
                }

                @Override
                public void cancel(String why, Throwable cause) {
                    listener.onClose(Status.CANCELLED.withDescription(why), new Metadata());
                }

                @Override
                public void request(int messages) {}

                @Override
                public void sendMessage(Q message) {}

                @Override
                public void halfClose() {}
            };
        }

        @Override
        public String authority() {
            return "silent";
        }
    }
}
