package org.skep.rpc.server;

import io.grpc.stub.StreamObserver;
import org.skep.protocol.life.LifeGrpc;
import org.skep.protocol.life.SignRequest;
import org.skep.protocol.life.SignResponse;

/** Implements the {@code Life} gRPC service, which responds to keepalive probes. */
final class KeepAliveService extends LifeGrpc.LifeImplBase {

    /** Responds to a keepalive probe with an empty message. */
    @Override
    public void sign(SignRequest request, StreamObserver<SignResponse> responses) {
        responses.onNext(SignResponse.getDefaultInstance());
        responses.onCompleted();
    }
}
