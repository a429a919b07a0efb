package org.skep.dispatcher;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.dispatcher.text.DispatcherErrors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Completes gRPC calls, mapping failures to the status codes that swarm mode workers expect. */
public final class GrpcResults {

    private static final Logger LOG = LoggerFactory.getLogger(GrpcResults.class);

    private static final Map<String, Status.Code> CODES = Map.of(
            DispatcherErrors.NOT_YOUR_TASK,
            Status.Code.PERMISSION_DENIED,
            DispatcherErrors.INVALID_LINE,
            Status.Code.INVALID_ARGUMENT,
            ErrorCodes.NOT_FOUND,
            Status.Code.NOT_FOUND,
            ErrorCodes.NO_LEADER,
            Status.Code.ABORTED);

    private GrpcResults() {}

    /** @param failure null on success */
    static <T> void complete(StreamObserver<T> observer, T response, Throwable failure) {
        if (failure == null) {
            observer.onNext(response);
            observer.onCompleted();
        } else {
            observer.onError(toStatus(failure).asRuntimeException());
        }
    }

    public static Status toStatus(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof SkepException skepError) {
            return CODES.getOrDefault(skepError.code(), Status.Code.UNAVAILABLE)
                    .toStatus()
                    .withDescription(skepError.getMessage());
        }
        LOG.error("Failed to handle a call from a node", cause);
        return Status.INTERNAL.withDescription("internal error on the manager; see the manager's log");
    }
}
