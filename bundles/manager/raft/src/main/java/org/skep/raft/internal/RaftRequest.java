package org.skep.raft.internal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A request to the Raft thread, with the future for its result. Thread-safe. */
final class RaftRequest<T> {

    private final CompletableFuture<T> outcome = new CompletableFuture<>();
    private boolean begun;
    private boolean failed;

    CompletionStage<T> outcome() {
        return outcome;
    }

    /**
     * Marks the request as started, so that a later failure is reported as {@code OUTCOME_UNKNOWN}. Returns false if
     * the request has already failed.
     */
    synchronized boolean begin() {
        begun = !failed;
        return begun;
    }

    synchronized boolean hasFailed() {
        return failed;
    }

    void complete(T result) {
        outcome.complete(result);
    }

    void reject(Throwable error) {
        outcome.completeExceptionally(error);
    }

    /** Fails the request because this manager is not, or no longer, the leader. */
    void failNotLeader() {
        boolean outcomeUnknown;
        synchronized (this) {
            failed = true;
            outcomeUnknown = begun;
        }
        outcome.completeExceptionally(outcomeUnknown ? RaftErrors.outcomeUnknown() : RaftErrors.noLeader());
    }
}
