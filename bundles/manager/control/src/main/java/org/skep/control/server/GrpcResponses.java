package org.skep.control.server;

import io.grpc.stub.StreamObserver;
import java.util.function.Supplier;
import org.skep.api.ErrorKind;
import org.skep.api.SkepException;
import org.skep.rpc.RemoteErrors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the result or the error of a gRPC call. */
public final class GrpcResponses {

    private static final Logger LOG = LoggerFactory.getLogger(GrpcResponses.class);

    private GrpcResponses() {}

    static <A> void sendUnary(StreamObserver<A> responses, Supplier<A> query) {
        A result;
        try {
            result = query.get();
        } catch (RuntimeException e) {
            sendError(responses, e);
            return;
        }
        responses.onNext(result);
        responses.onCompleted();
    }

    public static SkepException toSkepException(RuntimeException failure) {
        if (failure instanceof SkepException known) {
            return known;
        }
        LOG.error("A call of the Control API failed", failure);
        return new SkepException(
                ErrorKind.INTERNAL,
                "INTERNAL",
                "internal error on the leader",
                "see the leader's log for details",
                failure);
    }

    public static void sendError(StreamObserver<?> responses, RuntimeException failure) {
        SkepException error = toSkepException(failure);
        responses.onError(RemoteErrors.status(error).asRuntimeException(RemoteErrors.trailers(error)));
    }
}
