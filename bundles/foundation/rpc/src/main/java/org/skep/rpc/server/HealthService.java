package org.skep.rpc.server;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.Set;
import org.skep.protocol.HealthCheckRequest;
import org.skep.protocol.HealthCheckResponse;
import org.skep.protocol.HealthGrpc;

/** The gRPC health service. A manager that can be reached always reports SERVING. */
final class HealthService extends HealthGrpc.HealthImplBase {

    /** The empty name stands for the server as a whole. */
    private static final Set<String> KNOWN_SERVICE_NAMES = Set.of("", "Raft");

    @Override
    public void check(HealthCheckRequest request, StreamObserver<HealthCheckResponse> responses) {
        if (!KNOWN_SERVICE_NAMES.contains(request.getService())) {
            responses.onError(
                    Status.NOT_FOUND.withDescription("unknown service").asRuntimeException());
            return;
        }
        responses.onNext(HealthCheckResponse.newBuilder()
                .setStatus(HealthCheckResponse.ServingStatus.SERVING)
                .build());
        responses.onCompleted();
    }
}
