package org.skep.dispatcher;

import io.grpc.BindableService;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.osgi.service.condition.Condition;
import org.skep.api.node.NodeIdentity;
import org.skep.api.node.Roles;
import org.skep.dispatcher.assignment.TaskStatusWriter;
import org.skep.dispatcher.assignment.VolumeStatusWriter;
import org.skep.dispatcher.session.DisconnectNotice;
import org.skep.dispatcher.session.NodeSession;
import org.skep.dispatcher.session.SessionHeaderInterceptor;
import org.skep.dispatcher.stream.GrpcMessageStream;
import org.skep.protocol.AssignmentsMessage;
import org.skep.protocol.AssignmentsRequest;
import org.skep.protocol.DispatcherGrpc;
import org.skep.protocol.HeartbeatRequest;
import org.skep.protocol.HeartbeatResponse;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.SessionMessage;
import org.skep.protocol.SessionRequest;
import org.skep.protocol.UpdateTaskStatusRequest;
import org.skep.protocol.UpdateTaskStatusResponse;
import org.skep.protocol.UpdateVolumeStatusRequest;
import org.skep.protocol.UpdateVolumeStatusResponse;
import org.skep.rpc.RpcCaller;

/**
 * Implements SwarmKit's Dispatcher gRPC service for remote nodes. A node is identified by its certificate, never by the
 * content of a request.
 */
@Component(service = BindableService.class)
@SatisfyingConditionTarget("(" + Condition.CONDITION_ID + "=" + Roles.LEADER + ")")
public final class DispatcherService implements BindableService, DispatcherGrpc.AsyncService {

    private static final int MAX_DESCRIPTION_BYTES = 64 << 10;

    private final RemoteSessionHandler sessionHandler;
    private final TaskStatusWriter taskStatusWriter;
    private final VolumeStatusWriter volumeStatusWriter;

    @Activate
    public DispatcherService(@Reference LeaderDispatcher leader) {
        sessionHandler = leader.sessionHandler();
        taskStatusWriter = leader.statuses();
        volumeStatusWriter = leader.volumes();
    }

    @Override
    public ServerServiceDefinition bindService() {
        return ServerInterceptors.intercept(DispatcherGrpc.bindService(this), new SessionHeaderInterceptor());
    }

    @Override
    public void session(SessionRequest request, StreamObserver<SessionMessage> responses) {
        handle(responses, () -> {
            String nodeId = callerNodeId();
            checkSize(nodeId, request.getDescription());
            GrpcMessageStream<SessionMessage> messageStream = messageStream(responses, nodeId);
            stream(responses).setOnCancelHandler(() -> sessionHandler.closeSession(nodeId, messageStream));
            sessionHandler.openSession(
                    nodeId,
                    request.getSessionId(),
                    request.getDescription(),
                    SessionHeaderInterceptor.peer(RpcCaller.current()),
                    messageStream);
        });
    }

    /**
     * Limits the size of the node description, because every manager stores the description and Raft replicates each
     * change.
     */
    private static void checkSize(String nodeId, NodeDescription description) {
        int size = description.getSerializedSize();
        if (size > MAX_DESCRIPTION_BYTES) {
            throw Status.RESOURCE_EXHAUSTED
                    .withDescription("the description of node " + nodeId + " has " + size
                            + " bytes, which exceeds the limit of " + MAX_DESCRIPTION_BYTES + " bytes")
                    .asRuntimeException();
        }
    }

    @Override
    public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatResponse> responses) {
        handle(responses, () -> {
            if (SessionHeaderInterceptor.disconnectNotice() != DisconnectNotice.NONE) {
                sessionHandler.onDisconnectNotice(
                        callerNodeId(), request.getSessionId(), SessionHeaderInterceptor.disconnectNotice());
            }
            sessionHandler.recordContact(callerNodeId(), request.getSessionId());
            responses.onNext(sessionHandler.nextHeartbeat());
            responses.onCompleted();
        });
    }

    @Override
    public void assignments(AssignmentsRequest request, StreamObserver<AssignmentsMessage> responses) {
        handle(responses, () -> {
            String nodeId = callerNodeId();
            NodeSession session = sessionHandler.recordContact(nodeId, request.getSessionId());
            GrpcMessageStream<AssignmentsMessage> messageStream = messageStream(responses, nodeId);
            stream(responses).setOnCancelHandler(() -> sessionHandler.closeAssignments(session, messageStream));
            sessionHandler.openAssignments(session, messageStream);
        });
    }

    @Override
    public void updateTaskStatus(UpdateTaskStatusRequest request, StreamObserver<UpdateTaskStatusResponse> responses) {
        handle(responses, () -> {
            String nodeId = callerNodeId();
            sessionHandler.recordContact(nodeId, request.getSessionId());
            taskStatusWriter
                    .add(nodeId, request.getUpdatesList())
                    .whenComplete((done, failure) ->
                            GrpcResults.complete(responses, UpdateTaskStatusResponse.getDefaultInstance(), failure));
        });
    }

    @Override
    public void updateVolumeStatus(
            UpdateVolumeStatusRequest request, StreamObserver<UpdateVolumeStatusResponse> responses) {
        handle(responses, () -> {
            String nodeId = callerNodeId();
            sessionHandler.recordContact(nodeId, request.getSessionId());
            volumeStatusWriter
                    .add(nodeId, request.getUpdatesList())
                    .whenComplete((done, failure) ->
                            GrpcResults.complete(responses, UpdateVolumeStatusResponse.getDefaultInstance(), failure));
        });
    }

    private static void handle(StreamObserver<?> responses, Runnable work) {
        try {
            work.run();
        } catch (StatusRuntimeException e) {
            responses.onError(e);
        }
    }

    private <T> GrpcMessageStream<T> messageStream(StreamObserver<T> responses, String nodeId) {
        ServerCallStreamObserver<T> stream = stream(responses);
        stream.setOnReadyHandler(() -> sessionHandler.flush(nodeId));
        return new GrpcMessageStream<>(stream);
    }

    private static <T> ServerCallStreamObserver<T> stream(StreamObserver<T> responses) {
        return (ServerCallStreamObserver<T>) responses;
    }

    public static String callerNodeId() {
        return RpcCaller.current()
                .identity()
                .map(NodeIdentity::nodeId)
                .orElseThrow(() -> Status.PERMISSION_DENIED
                        .withDescription("only nodes of this swarm can open a session")
                        .asRuntimeException());
    }
}
