package org.skep.dispatcher.stream;

import io.grpc.stub.ServerCallStreamObserver;

/** A message stream over gRPC, with flow control. */
public final class GrpcMessageStream<T> implements MessageStream<T> {

    private final ServerCallStreamObserver<T> stream;
    private boolean ended;

    public GrpcMessageStream(ServerCallStreamObserver<T> stream) {
        this.stream = stream;
    }

    @Override
    public boolean isReady() {
        return !ended && !stream.isCancelled() && stream.isReady();
    }

    @Override
    public void send(T message) {
        stream.onNext(message);
    }

    @Override
    public void end(CloseReason reason) {
        if (!ended) {
            ended = true;
            stream.onError(reason.toStatus().asRuntimeException());
        }
    }
}
