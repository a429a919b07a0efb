package org.skep.rpc.leader;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Optional;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.rpc.RemoteErrors;

/** Creates the errors for calls that could not reach or have lost the leader. */
final class LeaderErrors {

    private LeaderErrors() {}

    static SkepException noLeader() {
        return SkepException.state(
                ErrorCodes.NO_LEADER,
                "the swarm has no leader",
                "more than half of the managers must be online; run \"swarm status\" to list them");
    }

    static SkepException notReady() {
        return SkepException.external(
                "NOT_READY", "this manager is the leader, but is not ready to serve requests yet", "", null);
    }

    /** Returns the error for a call that the leader did not accept and therefore did not execute. */
    static SkepException unreachable(Optional<String> leader, SkepException failure) {
        if (Status.fromThrowable(failure).getCode() == Status.Code.UNIMPLEMENTED) {
            return new SkepException(
                    failure.kind(),
                    ErrorCodes.NO_LEADER,
                    "leader " + leader.orElse("") + " does not support this request",
                    "it runs an older version of Skep, or has just been started",
                    failure);
        }
        return failure.code().equals(ErrorCodes.NO_LEADER)
                ? noLeader()
                : new SkepException(
                        failure.kind(),
                        ErrorCodes.NO_LEADER,
                        "leader " + leader.orElse("") + " cannot be reached: " + failure.getMessage(),
                        "try again in a moment",
                        failure);
    }

    /**
     * Returns the error for a write that may have been executed.
     *
     * @param verificationCommand the CLI command with which the user can see whether the change was made
     */
    static SkepException outcomeUnknown(String verificationCommand, SkepException failure) {
        return new SkepException(
                failure.kind(),
                ErrorCodes.OUTCOME_UNKNOWN,
                "the leader was lost before it responded: the change may or may not have been made",
                "check with \"" + verificationCommand + "\" before you retry",
                failure);
    }

    /** Returns the error for a call that had started and cannot continue on another leader. */
    static SkepException leaderLost(SkepException failure) {
        return new SkepException(failure.kind(), ErrorCodes.LEADER_LOST, failure.getMessage(), failure.hint(), failure);
    }

    static SkepException of(Status status, Metadata trailers) {
        return RemoteErrors.of(new StatusRuntimeException(status, trailers));
    }
}
