package org.skep.agent.remote;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.MetadataUtils;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import org.skep.protocol.AssignmentsMessage;
import org.skep.protocol.AssignmentsRequest;
import org.skep.protocol.DispatcherGrpc;
import org.skep.protocol.DispatcherGrpc.DispatcherStub;
import org.skep.protocol.ListenSubscriptionsRequest;
import org.skep.protocol.LogBrokerGrpc;
import org.skep.protocol.LogBrokerGrpc.LogBrokerStub;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.PublishLogsMessage;
import org.skep.protocol.SessionMessage;
import org.skep.protocol.SessionRequest;
import org.skep.protocol.SubscriptionMessage;
import org.skep.protocol.UpdateTaskStatusRequest.TaskStatusUpdate;
import org.skep.protocol.file.FilePiece;
import org.skep.protocol.file.FileRequest;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ListenRequest;
import org.skep.protocol.reach.ReachGrpc;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.reach.ToNode;
import org.skep.protocol.session.MessageSink;
import org.skep.protocol.session.SessionListener;
import org.skep.protocol.session.WorkerSession;
import org.skep.rpc.Connections;
import org.skep.rpc.FileClient;
import org.skep.rpc.RpcExchange;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A gRPC session with one manager. It consists of heartbeats and four streams: session messages, assignments, log
 * subscriptions and node requests. The session ends when the heartbeats or any stream fail or time out.
 */
final class RemoteSession implements WorkerSession {

    private static final Logger LOG = LoggerFactory.getLogger(RemoteSession.class);

    private final String managerName;
    private final DispatcherStub dispatcher;
    private final LogBrokerStub broker;
    private final Channel channel;
    private final ScheduledExecutorService scheduler;
    private final SessionListener listener;
    private final Consumer<Optional<Status>> onEnded;
    private final LogStreamClient logs;
    private final TaskStatusClient statuses;
    private final CompletableFuture<Void> opened = new CompletableFuture<>();

    // Guarded by this. The listener is also called with the lock held.
    private final Set<Call<?, ?>> calls = new HashSet<>();
    private SessionCall sessionCall;
    private final List<SessionCall> replacedSessionCalls = new ArrayList<>();
    private String sessionId = "";
    private Optional<HeartbeatSender> heartbeat = Optional.empty();
    private boolean closed;

    /**
     * @param managerName the manager's name in log messages
     * @param headers sent with every call
     * @param onEnded called once when the session ends, with the cause unless it was closed locally
     */
    RemoteSession(
            String managerName,
            Channel channel,
            Metadata headers,
            ScheduledExecutorService scheduler,
            SessionListener listener,
            Consumer<Optional<Status>> onEnded) {
        this.managerName = managerName;
        this.dispatcher = DispatcherGrpc.newStub(channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .withMaxInboundMessageSize(Integer.MAX_VALUE);
        this.broker = LogBrokerGrpc.newStub(channel);
        this.channel = channel;
        this.scheduler = scheduler;
        this.listener = listener;
        this.onEnded = onEnded;
        this.logs = new LogStreamClient(broker);
        this.statuses = new TaskStatusClient(dispatcher);
    }

    /** @return completes when the first session message arrives; fails with a {@link StatusRuntimeException} */
    CompletableFuture<Void> open(NodeDescription description) {
        describe(description);
        return opened;
    }

    /**
     * Sends the node description by starting a new Session call with the same session ID. The previous call is
     * cancelled once the manager responds on the new call.
     */
    @Override
    public void describe(NodeDescription description) {
        synchronized (this) {
            if (closed) {
                return;
            }
            if (sessionCall != null) {
                calls.remove(sessionCall);
                replacedSessionCalls.add(sessionCall);
            }
            sessionCall = new SessionCall();
            dispatcher.session(
                    SessionRequest.newBuilder()
                            .setDescription(description)
                            .setSessionId(sessionId)
                            .build(),
                    sessionCall);
        }
    }

    /** Starts the other streams after the first session message. */
    private void startStreams() {
        heartbeat = Optional.of(
                new HeartbeatSender(channel, sessionId, scheduler, status -> end(toRetryableStatus(status))));
        heartbeat.get().start();
        openAssignmentStream();
        broker.listenSubscriptions(ListenSubscriptionsRequest.getDefaultInstance(), new SubscriptionsCall());
        ReachGrpc.newStub(channel).listen(ListenRequest.getDefaultInstance(), new NodeRequestsCall());
        opened.complete(null);
    }

    private void openAssignmentStream() {
        dispatcher.assignments(
                AssignmentsRequest.newBuilder().setSessionId(sessionId).build(), new AssignmentsCall());
    }

    @Override
    public CompletionStage<Void> updateTaskStatus(List<TaskStatusUpdate> updates) {
        String session;
        synchronized (this) {
            if (closed) {
                return CompletableFuture.failedStage(sessionEndedError());
            }
            session = sessionId;
        }
        return statuses.send(session, updates);
    }

    @Override
    public CompletionStage<Void> publishLogs(PublishLogsMessage message) {
        return logs.publish(message);
    }

    /**
     * Opens the bidirectional stream on which this node responds to a manager's request. The first message on the
     * stream identifies the request.
     */
    @Override
    public MessageSink<FromNode> converse(String requestId, MessageSink<ToNode> incomingMessages) {
        return converse(requestId, incomingMessages, CallOptions.DEFAULT);
    }

    @Override
    public MessageSink<FromNode> converseBulk(String requestId, MessageSink<ToNode> incomingMessages) {
        return converse(
                requestId,
                new BulkKeepAlive<>(channel, scheduler, incomingMessages).start(),
                CallOptions.DEFAULT.withOption(Connections.BULK, true));
    }

    private MessageSink<FromNode> converse(
            String requestId, MessageSink<ToNode> incomingMessages, CallOptions options) {
        MessageSink<FromNode> responses =
                RpcExchange.call(channel, ReachGrpc.getConverseMethod(), options, incomingMessages);
        responses.take(FromNode.newBuilder().setRequestId(requestId).build());
        return responses;
    }

    @Override
    public CompletionStage<FilePiece> read(FileRequest request) {
        return new FileClient(channel).read(request);
    }

    private static StatusRuntimeException sessionEndedError() {
        return Status.CANCELLED.withDescription("the session is over").asRuntimeException();
    }

    @Override
    public void sayGoodbye(boolean leaving) {
        synchronized (this) {
            if (!closed) {
                heartbeat.ifPresent(present -> present.sayGoodbye(leaving));
            }
        }
    }

    /** Ends the session with an error. Unlike {@link #close}, this notifies the listener. */
    void end(Status status) {
        synchronized (this) {
            if (closed) {
                return;
            }
            cancelCalls();
            // Record the failure before notifying the listener, so that the next connection attempt avoids this
            // manager.
            onEnded.accept(Optional.of(status));
            // If the session is still opening, the failed future reports the error instead of the listener.
            if (!opened.completeExceptionally(status.asRuntimeException())) {
                listener.closed(toMessage(status));
            }
        }
    }

    /** Ends the session, or the attempt to open it, because this node's role or address changed. */
    void renew(String reason) {
        closeAndNotify(() -> listener.renewed(reason));
    }

    @Override
    public void close() {
        closeAndNotify(() -> {});
    }

    private synchronized void closeAndNotify(Runnable notification) {
        if (closed) {
            return;
        }
        cancelCalls();
        onEnded.accept(Optional.empty());
        notification.run();
        opened.completeExceptionally(sessionEndedError());
    }

    @Override
    public String toString() {
        return managerName;
    }

    private void cancelCalls() {
        closed = true;
        heartbeat.ifPresent(HeartbeatSender::stop);
        logs.close();
        replacedSessionCalls.forEach(Call::cancel);
        List.copyOf(calls).forEach(Call::cancel);
    }

    /** Formats a status as one line for users. */
    static String toMessage(Status status) {
        String description = status.getDescription();
        return description == null || description.isBlank()
                ? status.getCode().toString()
                : description.strip().lines().findFirst().orElseThrow();
    }

    /**
     * Converts NOT_FOUND and PERMISSION_DENIED to retryable codes. Only on the Session call do these codes mean that
     * the node is rejected. After any other call fails with them, a new session may succeed.
     */
    private static Status toRetryableStatus(Status status) {
        return switch (status.getCode()) {
            case NOT_FOUND -> Status.ABORTED.withDescription(status.getDescription());
            case PERMISSION_DENIED -> Status.UNAVAILABLE.withDescription(status.getDescription());
            default -> status;
        };
    }

    /** A call that lasts as long as the session. */
    private abstract class Call<Q, A> implements ClientResponseObserver<Q, A> {
        private ClientCallStreamObserver<Q> call;

        @Override
        public void beforeStart(ClientCallStreamObserver<Q> stream) {
            call = stream;
            synchronized (RemoteSession.this) {
                calls.add(this);
            }
        }

        void cancel() {
            calls.remove(this);
            call.cancel("no longer needed", null);
        }

        /** Whether messages on this call should still be handled. Called with the lock held. */
        boolean isActive() {
            return !closed && calls.contains(this);
        }

        abstract void onMessage(A message);

        @Override
        public void onNext(A message) {
            synchronized (RemoteSession.this) {
                if (isActive()) {
                    onMessage(message);
                }
            }
        }

        @Override
        public void onError(Throwable failure) {
            synchronized (RemoteSession.this) {
                if (!isActive()) {
                    return;
                }
                calls.remove(this);
            }
            end(reason(failure));
        }

        Status reason(Throwable failure) {
            return toRetryableStatus(Status.fromThrowable(failure));
        }

        @Override
        public void onCompleted() {
            onError(Status.ABORTED
                    .withDescription("the manager ended the session")
                    .asRuntimeException());
        }
    }

    private final class SessionCall extends Call<SessionRequest, SessionMessage> {
        @Override
        void onMessage(SessionMessage message) {
            boolean first = sessionId.isEmpty();
            if (!first && !message.getSessionId().equals(sessionId)) {
                onError(Status.ABORTED
                        .withDescription("the manager no longer has the session")
                        .asRuntimeException());
                return;
            }
            sessionId = message.getSessionId();
            replacedSessionCalls.forEach(Call::cancel);
            replacedSessionCalls.clear();
            listener.session(message);
            if (first) {
                startStreams();
            }
        }

        @Override
        Status reason(Throwable failure) {
            return Status.fromThrowable(failure);
        }
    }

    private final class AssignmentsCall extends Call<AssignmentsRequest, AssignmentsMessage> {
        /** The version after the last message. The next message must apply to this version. */
        private String lastResultsIn = "";

        @Override
        void onMessage(AssignmentsMessage message) {
            if (!message.getAppliesTo().equals(lastResultsIn)) {
                LOG.warn(
                        "an assignment update is missing between {} and {}; requesting the complete set",
                        lastResultsIn,
                        message.getAppliesTo());
                cancel();
                openAssignmentStream();
                return;
            }
            lastResultsIn = message.getResultsIn();
            listener.assignments(message);
        }
    }

    /**
     * The stream of node requests, such as exec, which the Reach service delivers. Ignores UNIMPLEMENTED, because only
     * Skep managers send node requests.
     */
    private final class NodeRequestsCall extends Call<ListenRequest, ReachRequest> {
        @Override
        void onMessage(ReachRequest request) {
            listener.reach(request);
        }

        @Override
        public void onError(Throwable failure) {
            if (Status.fromThrowable(failure).getCode() != Status.Code.UNIMPLEMENTED) {
                super.onError(failure);
            }
        }
    }

    private final class SubscriptionsCall extends Call<ListenSubscriptionsRequest, SubscriptionMessage> {
        @Override
        void onMessage(SubscriptionMessage message) {
            if (message.getClose()) {
                logs.end(message.getId());
            }
            listener.subscription(message);
        }

        @Override
        public void onError(Throwable failure) {
            if (Status.fromThrowable(failure).getCode() != Status.Code.UNIMPLEMENTED) {
                super.onError(failure);
            }
        }
    }
}
