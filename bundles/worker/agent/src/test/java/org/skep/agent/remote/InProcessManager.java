package org.skep.agent.remote;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.skep.protocol.AssignmentsMessage;
import org.skep.protocol.AssignmentsRequest;
import org.skep.protocol.DispatcherGrpc;
import org.skep.protocol.HeartbeatRequest;
import org.skep.protocol.HeartbeatResponse;
import org.skep.protocol.ListenSubscriptionsRequest;
import org.skep.protocol.LogBrokerGrpc;
import org.skep.protocol.PublishLogsMessage;
import org.skep.protocol.PublishLogsResponse;
import org.skep.protocol.SessionMessage;
import org.skep.protocol.SessionRequest;
import org.skep.protocol.SubscriptionMessage;
import org.skep.protocol.UpdateTaskStatusRequest;
import org.skep.protocol.UpdateTaskStatusResponse;
import org.skep.protocol.pulse.PulseGrpc;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ListenRequest;
import org.skep.protocol.reach.ReachGrpc;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.reach.ToNode;
import org.skep.protocol.session.SessionMetadata;

/** An in-process gRPC manager that a test controls. */
final class InProcessManager implements AutoCloseable {

    final List<SessionRequest> sessions = new CopyOnWriteArrayList<>();
    final List<StreamObserver<SessionMessage>> facts = new CopyOnWriteArrayList<>();
    final List<StreamObserver<AssignmentsMessage>> assignments = new CopyOnWriteArrayList<>();
    final List<StreamObserver<SubscriptionMessage>> subscriptions = new CopyOnWriteArrayList<>();
    final List<HeartbeatRequest> beats = new CopyOnWriteArrayList<>();
    final AtomicInteger beatCalls = new AtomicInteger();
    final List<UpdateTaskStatusRequest> statuses = new CopyOnWriteArrayList<>();
    final List<PublishLogsMessage> logs = new CopyOnWriteArrayList<>();
    final List<ServerCallStreamObserver<PublishLogsResponse>> publications = new CopyOnWriteArrayList<>();
    final List<String> managerAddresses = new CopyOnWriteArrayList<>();
    final List<StreamObserver<ReachRequest>> questions = new CopyOnWriteArrayList<>();
    final List<FromNode> responses = new CopyOnWriteArrayList<>();
    volatile Optional<Status> refusal = Optional.empty();
    volatile Optional<Status> beatRefusal = Optional.empty();
    volatile boolean frozen;
    volatile boolean silentReader;
    volatile boolean withoutLogs;
    volatile boolean withoutQuestions;

    /** The heartbeat timeout. Heartbeats are sent five times per period. */
    volatile int periodSeconds = 10;

    private final Server server;
    private final ManagedChannel channel;

    InProcessManager() {
        String name = InProcessServerBuilder.generateName();
        try {
            server = InProcessServerBuilder.forName(name)
                    .addService(new DispatcherService())
                    .addService(new LogBrokerService())
                    .addService(new NodeRequestService())
                    .addService(new HeartbeatService())
                    .intercept(new Headers())
                    .build()
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        channel = InProcessChannelBuilder.forName(name).build();
    }

    Channel channel() {
        return channel;
    }

    /** Shuts the manager down, so that calls fail. */
    @Override
    public void close() {
        server.shutdownNow();
        channel.shutdownNow();
    }

    void sendAssignments(AssignmentsMessage.Type type, String appliesTo, String resultsIn) {
        assignments
                .get(assignments.size() - 1)
                .onNext(AssignmentsMessage.newBuilder()
                        .setType(type)
                        .setAppliesTo(appliesTo)
                        .setResultsIn(resultsIn)
                        .build());
    }

    private final class DispatcherService extends DispatcherGrpc.DispatcherImplBase {
        @Override
        public void session(SessionRequest request, StreamObserver<SessionMessage> responses) {
            sessions.add(request);
            if (refusal.isPresent()) {
                responses.onError(refusal.get().asRuntimeException());
                return;
            }
            ((ServerCallStreamObserver<SessionMessage>) responses).setOnCancelHandler(() -> {});
            facts.add(responses);
            responses.onNext(SessionMessage.newBuilder().setSessionId("s1").build());
        }

        @Override
        public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatResponse> responses) {
            beatCalls.incrementAndGet();
            onHeartbeat(request, responses);
            if (!frozen && beatRefusal.isEmpty()) {
                responses.onCompleted();
            }
        }

        @Override
        public void assignments(AssignmentsRequest request, StreamObserver<AssignmentsMessage> responses) {
            ((ServerCallStreamObserver<AssignmentsMessage>) responses).setOnCancelHandler(() -> {});
            assignments.add(responses);
            sendAssignments(AssignmentsMessage.Type.COMPLETE, "", "1");
        }

        @Override
        public void updateTaskStatus(
                UpdateTaskStatusRequest request, StreamObserver<UpdateTaskStatusResponse> responses) {
            statuses.add(request);
            responses.onNext(UpdateTaskStatusResponse.getDefaultInstance());
            responses.onCompleted();
        }
    }

    private void onHeartbeat(HeartbeatRequest beat, StreamObserver<HeartbeatResponse> responses) {
        beats.add(beat);
        if (frozen) {
            return;
        }
        if (beatRefusal.isPresent()) {
            responses.onError(beatRefusal.get().asRuntimeException());
            return;
        }
        responses.onNext(HeartbeatResponse.newBuilder()
                .setPeriod(com.google.protobuf.Duration.newBuilder().setSeconds(periodSeconds))
                .build());
    }

    private final class HeartbeatService extends PulseGrpc.PulseImplBase {
        @Override
        public StreamObserver<HeartbeatRequest> beat(StreamObserver<HeartbeatResponse> responses) {
            beatCalls.incrementAndGet();
            ((ServerCallStreamObserver<HeartbeatResponse>) responses).setOnCancelHandler(() -> {});
            return new StreamObserver<>() {
                @Override
                public void onNext(HeartbeatRequest beat) {
                    onHeartbeat(beat, responses);
                }

                @Override
                public void onError(Throwable failure) {}

                @Override
                public void onCompleted() {
                    responses.onCompleted();
                }
            };
        }
    }

    private final class LogBrokerService extends LogBrokerGrpc.LogBrokerImplBase {
        @Override
        public void listenSubscriptions(
                ListenSubscriptionsRequest request, StreamObserver<SubscriptionMessage> responses) {
            if (withoutLogs) {
                super.listenSubscriptions(request, responses);
                return;
            }
            ((ServerCallStreamObserver<SubscriptionMessage>) responses).setOnCancelHandler(() -> {});
            subscriptions.add(responses);
        }

        @Override
        public StreamObserver<PublishLogsMessage> publishLogs(StreamObserver<PublishLogsResponse> responses) {
            ServerCallStreamObserver<PublishLogsResponse> call =
                    (ServerCallStreamObserver<PublishLogsResponse>) responses;
            call.setOnCancelHandler(() -> {});
            publications.add(call);
            if (silentReader) {
                call.disableAutoRequest();
            }
            return new StreamObserver<>() {
                @Override
                public void onNext(PublishLogsMessage message) {
                    logs.add(message);
                }

                @Override
                public void onError(Throwable failure) {}

                @Override
                public void onCompleted() {
                    responses.onNext(PublishLogsResponse.getDefaultInstance());
                    responses.onCompleted();
                }
            };
        }
    }

    private final class NodeRequestService extends ReachGrpc.ReachImplBase {
        @Override
        public void listen(ListenRequest request, StreamObserver<ReachRequest> requests) {
            if (withoutQuestions) {
                super.listen(request, requests);
                return;
            }
            ((ServerCallStreamObserver<ReachRequest>) requests).setOnCancelHandler(() -> {});
            questions.add(requests);
        }

        @Override
        public StreamObserver<FromNode> converse(StreamObserver<ToNode> more) {
            return new StreamObserver<>() {
                @Override
                public void onNext(FromNode message) {
                    responses.add(message);
                }

                @Override
                public void onError(Throwable failure) {}

                @Override
                public void onCompleted() {
                    more.onCompleted();
                }
            };
        }
    }

    private final class Headers implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            if (headers.containsKey(SessionMetadata.MANAGER_ADDRESS)) {
                managerAddresses.add(headers.get(SessionMetadata.MANAGER_ADDRESS));
            }
            return next.startCall(call, headers);
        }
    }
}
