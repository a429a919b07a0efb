package org.skep.dispatcher;

import io.grpc.BindableService;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.osgi.service.condition.Condition;
import org.skep.api.node.Roles;
import org.skep.dispatcher.logbroker.LogSubscriptions;
import org.skep.dispatcher.session.NodeSession;
import org.skep.dispatcher.stream.GrpcMessageStream;
import org.skep.protocol.ListenSubscriptionsRequest;
import org.skep.protocol.LogBrokerGrpc;
import org.skep.protocol.PublishLogsMessage;
import org.skep.protocol.PublishLogsResponse;
import org.skep.protocol.SubscriptionMessage;

/**
 * Implements SwarmKit's LogBroker gRPC service, which sends log subscriptions to nodes and receives their log messages.
 */
@Component(service = BindableService.class)
@SatisfyingConditionTarget("(" + Condition.CONDITION_ID + "=" + Roles.LEADER + ")")
public final class LogBrokerService extends LogBrokerGrpc.LogBrokerImplBase {

    private final RemoteSessionHandler sessionHandler;
    private final LogSubscriptions logs;

    @Activate
    public LogBrokerService(@Reference LeaderDispatcher leader) {
        sessionHandler = leader.sessionHandler();
        logs = leader.logs();
    }

    @Override
    public void listenSubscriptions(ListenSubscriptionsRequest request, StreamObserver<SubscriptionMessage> responses) {
        try {
            String nodeId = DispatcherService.callerNodeId();
            NodeSession session = sessionHandler.recordContact(nodeId);
            ServerCallStreamObserver<SubscriptionMessage> stream =
                    (ServerCallStreamObserver<SubscriptionMessage>) responses;
            GrpcMessageStream<SubscriptionMessage> messageStream = new GrpcMessageStream<>(stream);
            stream.setOnReadyHandler(() -> sessionHandler.flush(nodeId));
            stream.setOnCancelHandler(() -> sessionHandler.closeSubscriptions(session, messageStream));
            sessionHandler.openSubscriptions(session, messageStream);
        } catch (StatusRuntimeException e) {
            responses.onError(e);
        }
    }

    @Override
    public StreamObserver<PublishLogsMessage> publishLogs(StreamObserver<PublishLogsResponse> responses) {
        PublishStream publishStream = new PublishStream(
                DispatcherService.callerNodeId(), logs, (ServerCallStreamObserver<PublishLogsResponse>) responses);
        publishStream.start();
        return publishStream;
    }

    /**
     * The log messages from one node for one subscription. The next batch is requested after the subscriber has
     * consumed the previous one.
     */
    private static final class PublishStream implements StreamObserver<PublishLogsMessage> {
        private final String nodeId;
        private final LogSubscriptions logs;
        private final ServerCallStreamObserver<PublishLogsResponse> call;
        private String subscriptionId = "";
        private boolean finished;

        PublishStream(String nodeId, LogSubscriptions logs, ServerCallStreamObserver<PublishLogsResponse> call) {
            this.nodeId = nodeId;
            this.logs = logs;
            this.call = call;
        }

        void start() {
            call.disableAutoRequest();
            call.setOnCancelHandler(() -> {});
            call.request(1);
        }

        @Override
        public void onNext(PublishLogsMessage message) {
            if (subscriptionId.isEmpty()) {
                subscriptionId = message.getSubscriptionId();
            } else if (!subscriptionId.equals(message.getSubscriptionId())) {
                reject(Status.INVALID_ARGUMENT.withDescription("a stream must publish logs for only one subscription"));
                return;
            }
            logs.publish(nodeId, message).whenComplete((ignored, failure) -> {
                if (failure != null) {
                    reject(GrpcResults.toStatus(failure));
                } else if (message.getClose()) {
                    complete();
                } else {
                    call.request(1);
                }
            });
        }

        @Override
        public void onError(Throwable failure) {
            // The node disconnected or cancelled the call. The subscription detects this through the node's session.
        }

        @Override
        public void onCompleted() {
            complete();
        }

        private synchronized void reject(Status status) {
            if (!finished) {
                finished = true;
                call.onError(status.asRuntimeException());
            }
        }

        private synchronized void complete() {
            if (!finished) {
                finished = true;
                call.onNext(PublishLogsResponse.getDefaultInstance());
                call.onCompleted();
            }
        }
    }
}
