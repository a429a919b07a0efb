package org.skep.dispatcher;

import io.grpc.BindableService;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.osgi.service.condition.Condition;
import org.skep.api.node.Roles;
import org.skep.protocol.HeartbeatRequest;
import org.skep.protocol.HeartbeatResponse;
import org.skep.protocol.pulse.PulseGrpc;

/** Implements the {@code Pulse} gRPC service, which receives each node's heartbeats on one long-lived stream. */
@Component(service = BindableService.class)
@SatisfyingConditionTarget("(" + Condition.CONDITION_ID + "=" + Roles.LEADER + ")")
public final class HeartbeatService extends PulseGrpc.PulseImplBase {

    private final RemoteSessionHandler sessionHandler;

    @Activate
    public HeartbeatService(@Reference LeaderDispatcher leader) {
        sessionHandler = leader.sessionHandler();
    }

    @Override
    public StreamObserver<HeartbeatRequest> beat(StreamObserver<HeartbeatResponse> responses) {
        ServerCallStreamObserver<HeartbeatResponse> stream = (ServerCallStreamObserver<HeartbeatResponse>) responses;
        stream.setOnCancelHandler(() -> {});
        return new HeartbeatObserver(DispatcherService.callerNodeId(), stream);
    }

    private final class HeartbeatObserver implements StreamObserver<HeartbeatRequest> {
        private final String node;
        private final ServerCallStreamObserver<HeartbeatResponse> responses;
        private boolean respondedToLatest;
        private boolean rejected;

        HeartbeatObserver(String node, ServerCallStreamObserver<HeartbeatResponse> responses) {
            this.node = node;
            this.responses = responses;
        }

        @Override
        public void onNext(HeartbeatRequest heartbeat) {
            if (rejected) {
                return;
            }
            try {
                sessionHandler.recordContact(node, heartbeat.getSessionId());
                // Respond only to every second heartbeat, because a response costs as much as a heartbeat. Skip the
                // response if the stream is not ready, so that unread responses do not accumulate.
                respondedToLatest = !respondedToLatest && responses.isReady();
                if (respondedToLatest) {
                    responses.onNext(sessionHandler.nextHeartbeat());
                }
            } catch (StatusRuntimeException e) {
                rejected = true;
                responses.onError(e);
            }
        }

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {
            if (!rejected) {
                responses.onCompleted();
            }
        }
    }
}
