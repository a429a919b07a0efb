package org.skep.store.internal;

import java.util.concurrent.CompletionException;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;

/** The errors that callers receive when a write fails. */
final class WriteErrors {

    private WriteErrors() {}

    static SkepException noLeader() {
        return SkepException.state(ErrorCodes.NO_LEADER, "this manager is not the leader", "try again in a moment");
    }

    static SkepException leadershipLost() {
        return SkepException.state(
                ErrorCodes.OUTCOME_UNKNOWN,
                "leadership was lost before the change was committed; the result is unknown",
                "inspect the object before you retry");
    }

    static SkepException dropped() {
        return SkepException.state(
                ErrorCodes.NO_LEADER,
                "the change was dropped because an earlier change that it depended on failed",
                "try again");
    }

    /** Returns the error for a transaction that wrote nothing because a transaction that it depended on failed. */
    static SkepException ofPredecessor(Throwable failure) {
        SkepException error = of(failure);
        return error.code().equals(ErrorCodes.OUTCOME_UNKNOWN) ? dropped() : error;
    }

    static SkepException of(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof SkepException error) {
            return error;
        }
        SkepException lost = leadershipLost();
        lost.addSuppressed(cause);
        return lost;
    }
}
