package org.skep.git;

import java.time.Instant;
import java.util.Optional;
import org.skep.git.SyncState.Request;
import org.skep.git.SyncState.Suspension;

/**
 * The values with which a {@link SyncOperation} started. Has no {@link GitStack}, because its view would keep an old
 * version of the whole swarm's state in memory.
 */
record StartedSync(
        Instant start,
        DeployLog log,
        Source source,
        Optional<Suspension> suspension,
        Optional<Request> pollRequest,
        Optional<Request> deployRequest) {

    static StartedSync of(SyncOperation operation) {
        GitStack stack = operation.stack();
        return new StartedSync(
                operation.start(),
                operation.log(),
                stack.source(),
                stack.get(SyncState.SUSPENSION),
                stack.get(SyncState.POLL_REQUEST),
                stack.get(SyncState.DEPLOY_REQUEST));
    }

    /** Whether the stack has the same source, and has not been suspended or stopped since the start. */
    boolean isWantedBy(GitStack stack) {
        return source.equals(stack.source())
                && isAbsentOrSame(stack.get(SyncState.SUSPENSION), suspension)
                && (!stack.isStopped() || deployRequest.isPresent());
    }

    /** Whether the stack has received no request since the start. */
    boolean coversRequestsOf(GitStack stack) {
        return isAbsentOrSame(stack.get(SyncState.POLL_REQUEST), pollRequest)
                && isAbsentOrSame(stack.get(SyncState.DEPLOY_REQUEST), deployRequest);
    }

    private static <T> boolean isAbsentOrSame(Optional<T> current, Optional<T> atStart) {
        return current.isEmpty() || current.equals(atStart);
    }
}
