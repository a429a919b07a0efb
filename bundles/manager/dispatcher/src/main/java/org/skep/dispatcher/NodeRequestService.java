package org.skep.dispatcher;

import io.grpc.BindableService;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.osgi.service.condition.Condition;
import org.skep.api.SkepException;
import org.skep.api.node.Roles;
import org.skep.dispatcher.request.NodeRequest;
import org.skep.dispatcher.session.NodeSession;
import org.skep.dispatcher.stream.GrpcMessageStream;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ListenRequest;
import org.skep.protocol.reach.ReachGrpc;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.reach.ToNode;
import org.skep.protocol.session.MessageSink;
import org.skep.rpc.RpcExchange;

/**
 * Implements the {@code Reach} gRPC service. A node calls {@code listen} to receive requests, such as exec and stats,
 * and then calls {@code converse} to exchange the messages of one request.
 */
@Component(service = BindableService.class)
@SatisfyingConditionTarget("(" + Condition.CONDITION_ID + "=" + Roles.LEADER + ")")
public final class NodeRequestService extends ReachGrpc.ReachImplBase {

    private final RemoteSessionHandler sessionHandler;
    private final NodeRequests nodeRequests;

    @Activate
    public NodeRequestService(@Reference LeaderDispatcher leader) {
        sessionHandler = leader.sessionHandler();
        nodeRequests = leader.nodeRequests();
    }

    @Override
    public void listen(ListenRequest request, StreamObserver<ReachRequest> responses) {
        try {
            String nodeId = DispatcherService.callerNodeId();
            NodeSession session = sessionHandler.recordContact(nodeId);
            ServerCallStreamObserver<ReachRequest> stream = (ServerCallStreamObserver<ReachRequest>) responses;
            GrpcMessageStream<ReachRequest> messageStream = new GrpcMessageStream<>(stream);
            stream.setOnReadyHandler(() -> sessionHandler.flush(nodeId));
            stream.setOnCancelHandler(() -> sessionHandler.closeRequests(session, messageStream));
            sessionHandler.openRequests(session, messageStream);
        } catch (StatusRuntimeException e) {
            responses.onError(e);
        }
    }

    @Override
    public StreamObserver<FromNode> converse(StreamObserver<ToNode> responses) {
        String nodeId = DispatcherService.callerNodeId();
        return RpcExchange.serve(responses, toNode -> new ResponseRouter(nodeId, toNode));
    }

    /**
     * Routes a node's responses to the request that its first message names. A {@link MessageSink} has
     * flow control.
     */
    private final class ResponseRouter implements MessageSink<FromNode> {
        private final String nodeId;
        private final MessageSink<ToNode> toNode;
        private MessageSink<FromNode> responseSink;

        ResponseRouter(String nodeId, MessageSink<ToNode> toNode) {
            this.nodeId = nodeId;
            this.toNode = toNode;
        }

        @Override
        public CompletionStage<Void> take(FromNode message) {
            if (responseSink != null) {
                return responseSink.take(message);
            }
            try {
                responseSink = nodeRequests.accept(nodeId, message.getRequestId(), toNode);
                return CompletableFuture.completedStage(null);
            } catch (SkepException e) {
                toNode.fail(e);
                return CompletableFuture.failedStage(e);
            }
        }

        @Override
        public void end() {
            if (responseSink == null) {
                toNode.end();
            } else {
                responseSink.end();
            }
        }

        @Override
        public void fail(RuntimeException cause) {
            if (responseSink != null) {
                // A failed call has no useful details, so report a lost connection.
                responseSink.fail(NodeRequest.connectionLost(nodeRequests.displayName(nodeId)));
            }
        }
    }
}
