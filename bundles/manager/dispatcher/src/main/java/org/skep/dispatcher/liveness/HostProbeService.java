package org.skep.dispatcher.liveness;

import io.grpc.BindableService;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.osgi.service.condition.Condition;
import org.skep.api.node.Roles;
import org.skep.daemon.Endpoint;
import org.skep.protocol.probe.HostProbeRequest;
import org.skep.protocol.probe.HostProbeResponse;
import org.skep.protocol.probe.HostProbesGrpc;

/** Probes hosts at the leader's request. This service runs on every manager, and only managers can call it. */
@Component(service = BindableService.class)
@SatisfyingConditionTarget("(" + Condition.CONDITION_ID + "=" + Roles.MANAGER + ")")
public final class HostProbeService extends HostProbesGrpc.HostProbesImplBase {

    private final TcpProbe tcp = new TcpProbe();

    @Override
    public void probe(HostProbeRequest request, StreamObserver<HostProbeResponse> response) {
        Endpoint host = Endpoint.parse(request.getAddress(), Endpoint.MANAGER_PORT);
        // Without a handler, responding to a cancelled call throws.
        ((ServerCallStreamObserver<HostProbeResponse>) response).setOnCancelHandler(() -> {});
        tcp.isReachable(host).thenAccept(reached -> {
            response.onNext(HostProbeResponse.newBuilder().setReached(reached).build());
            response.onCompleted();
        });
    }

    @Deactivate
    void close() {
        tcp.close();
    }
}
