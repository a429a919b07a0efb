package org.skep.dispatcher;

import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.util.List;
import org.skep.protocol.AssignmentsMessage;
import org.skep.protocol.AssignmentsRequest;
import org.skep.protocol.DispatcherGrpc;
import org.skep.protocol.HeartbeatRequest;
import org.skep.protocol.HeartbeatResponse;
import org.skep.protocol.ListenSubscriptionsRequest;
import org.skep.protocol.LogBrokerGrpc;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.SessionMessage;
import org.skep.protocol.SessionRequest;
import org.skep.protocol.SubscriptionMessage;
import org.skep.protocol.UpdateTaskStatusRequest;
import org.skep.protocol.UpdateTaskStatusRequest.TaskStatusUpdate;
import org.skep.protocol.UpdateTaskStatusResponse;
import org.skep.protocol.pulse.PulseGrpc;
import org.skep.protocol.session.SessionMetadata;
import org.skep.store.testing.ManualLoops;

/** A node that makes individual dispatcher calls, valid or not, as the test directs. */
final class RemoteWorker {

    final RecordedCall<SessionRequest, SessionMessage> session = RecordedCall.eager();
    private final ManualLoops loops;
    private final Channel channel;

    private RemoteWorker(ManualLoops loops, Channel channel) {
        this.loops = loops;
        this.channel = channel;
    }

    static RemoteWorker open(ManualLoops loops, Channel channel) {
        RemoteWorker worker = new RemoteWorker(loops, channel);
        worker.request("", FakeWorker.DESCRIPTION, worker.session);
        return worker;
    }

    /** Sends a new description with the ID of the last session, which may be stale. */
    RecordedCall<SessionRequest, SessionMessage> describe(NodeDescription description) {
        RecordedCall<SessionRequest, SessionMessage> call = RecordedCall.eager();
        request(id(), description, call);
        return call;
    }

    private void request(String id, NodeDescription description, RecordedCall<SessionRequest, SessionMessage> call) {
        DispatcherGrpc.newStub(channel)
                .session(
                        SessionRequest.newBuilder()
                                .setSessionId(id)
                                .setDescription(description)
                                .build(),
                        call);
        loops.settle();
    }

    String id() {
        return session.messages.get(0).getSessionId();
    }

    RecordedCall<HeartbeatRequest, HeartbeatResponse> heartbeat() {
        return heartbeat(id());
    }

    RecordedCall<HeartbeatRequest, HeartbeatResponse> heartbeat(String id) {
        RecordedCall<HeartbeatRequest, HeartbeatResponse> call = RecordedCall.eager();
        DispatcherGrpc.newStub(channel)
                .heartbeat(HeartbeatRequest.newBuilder().setSessionId(id).build(), call);
        return call;
    }

    /** Opens a heartbeat stream. */
    StreamObserver<HeartbeatRequest> heartbeatStream(RecordedCall<HeartbeatRequest, HeartbeatResponse> call) {
        return PulseGrpc.newStub(channel).beat(call);
    }

    /** @param reason stop or leave */
    RecordedCall<HeartbeatRequest, HeartbeatResponse> sendDisconnectNotice(String reason) {
        Metadata headers = new Metadata();
        headers.put(SessionMetadata.GOODBYE, reason);
        RecordedCall<HeartbeatRequest, HeartbeatResponse> call = RecordedCall.eager();
        DispatcherGrpc.newStub(channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .heartbeat(HeartbeatRequest.newBuilder().setSessionId(id()).build(), call);
        loops.settle();
        return call;
    }

    RecordedCall<AssignmentsRequest, AssignmentsMessage> assignments(
            RecordedCall<AssignmentsRequest, AssignmentsMessage> call) {
        DispatcherGrpc.newStub(channel)
                .assignments(AssignmentsRequest.newBuilder().setSessionId(id()).build(), call);
        loops.settle();
        return call;
    }

    RecordedCall<UpdateTaskStatusRequest, UpdateTaskStatusResponse> report(TaskStatusUpdate... updates) {
        RecordedCall<UpdateTaskStatusRequest, UpdateTaskStatusResponse> call = RecordedCall.eager();
        DispatcherGrpc.newStub(channel)
                .updateTaskStatus(
                        UpdateTaskStatusRequest.newBuilder()
                                .setSessionId(id())
                                .addAllUpdates(List.of(updates))
                                .build(),
                        call);
        loops.settle();
        return call;
    }

    RecordedCall<ListenSubscriptionsRequest, SubscriptionMessage> listen() {
        RecordedCall<ListenSubscriptionsRequest, SubscriptionMessage> call = RecordedCall.eager();
        LogBrokerGrpc.newStub(channel).listenSubscriptions(ListenSubscriptionsRequest.getDefaultInstance(), call);
        loops.settle();
        return call;
    }
}
