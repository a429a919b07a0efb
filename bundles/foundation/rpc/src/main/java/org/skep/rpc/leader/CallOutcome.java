package org.skep.rpc.leader;

import io.grpc.Metadata;
import io.grpc.Status;
import java.util.Set;
import org.skep.api.ErrorCodes;
import org.skep.rpc.RemoteErrors;
import org.skep.rpc.transport.RpcHeaders;

/** The outcome of a finished call attempt, which determines whether it can be retried. */
enum CallOutcome {
    /** The leader executed or rejected the call. */
    RESPONDED,
    /** The call was definitely not executed. */
    NOT_EXECUTED,
    /** The call may have been executed. */
    UNKNOWN;

    /** The status codes of calls that ended without a response from the manager. */
    private static final Set<Status.Code> TRANSPORT_FAILURES = Set.of(
            Status.Code.UNAVAILABLE,
            Status.Code.CANCELLED,
            Status.Code.DEADLINE_EXCEEDED,
            Status.Code.UNKNOWN,
            Status.Code.INTERNAL,
            Status.Code.ABORTED);

    /** @param sent whether any part of the call was sent */
    static CallOutcome of(Status status, Metadata trailers, boolean sent) {
        if (status.isOk()) {
            return RESPONDED;
        }
        return RemoteErrors.code(trailers)
                .map(code -> switch (code) {
                    case ErrorCodes.NO_LEADER -> NOT_EXECUTED;
                    case ErrorCodes.LEADER_LOST, ErrorCodes.OUTCOME_UNKNOWN -> UNKNOWN;
                    default -> RESPONDED;
                })
                .orElseGet(() -> fromStatusCode(status.getCode(), sent));
    }

    private static CallOutcome fromStatusCode(Status.Code status, boolean sent) {
        // A manager that is starting or stopping does not offer the service.
        if (status == Status.Code.UNIMPLEMENTED || failedBeforeSending(status, sent)) {
            return NOT_EXECUTED;
        }
        return TRANSPORT_FAILURES.contains(status) ? UNKNOWN : RESPONDED;
    }

    /**
     * Classifies a call that this manager forwards for another node. The call is retried here only if the call was
     * never sent, or if the receiving manager reports that the call was not accepted. Every other result is passed to
     * the original caller, which decides whether to retry.
     */
    static CallOutcome ofForwarded(Status status, Metadata trailers, boolean sent) {
        return trailers.containsKey(RpcHeaders.NOT_ACCEPTED) || failedBeforeSending(status.getCode(), sent)
                ? NOT_EXECUTED
                : RESPONDED;
    }

    /**
     * Returns whether the call failed in transport before anything was sent. gRPC uses several status codes for this
     * case.
     */
    private static boolean failedBeforeSending(Status.Code status, boolean sent) {
        return TRANSPORT_FAILURES.contains(status) && !sent;
    }
}
