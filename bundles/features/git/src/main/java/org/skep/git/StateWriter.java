package org.skep.git;

import java.time.Instant;
import java.util.Map;
import java.util.function.Consumer;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmTransaction;
import org.skep.git.SyncState.Attempt;
import org.skep.git.SyncState.Suspension;
import org.skep.git.remote.RemoteText;

/** The changes of a stack's state that the controller, the operations and the commands share. */
record StateWriter(SwarmTransaction tx, GitStack stack) {

    /** Changes the stack in a transaction, unless the stack was removed or has another source by then. */
    static void apply(Swarm swarm, GitStack seen, Consumer<StateWriter> change) throws InterruptedException {
        swarm.update(tx -> GitStack.find(tx, seen.name())
                .filter(current -> current.source().equals(seen.source()))
                .ifPresent(current -> change.accept(new StateWriter(tx, current))));
    }

    <T extends Record> void put(ResourceType<T> type, T value) {
        tx.put(type, stack.name(), value);
    }

    void delete(ResourceType<?> type) {
        tx.delete(type, stack.name());
    }

    void suspend(String reason, Instant now) {
        put(SyncState.SUSPENSION, new Suspension(reason, now));
        delete(SyncState.POLL_REQUEST);
        delete(SyncState.DEPLOY_REQUEST);
        tx.event("suspend", stack.name(), Map.of("reason", reason));
    }

    /** Ends an attempt. Each failure causes one event, because a failed commit is not tried again. */
    void fail(Attempt attempt, Attempt.State result, String cause) {
        String verb = result == Attempt.State.FAILED ? " failed: " : " was rolled back: ";
        String error = RemoteText.printable("commit " + GitStack.shorten(attempt.commit()) + verb + cause);
        put(SyncState.ATTEMPT, attempt.with(result, error));
        tx.event("fail", stack.name(), Map.of("commit", attempt.commit(), "error", error));
    }

    void setAttemptState(Attempt.State from, Attempt.State to) {
        stack.attemptIn(from).ifPresent(attempt -> put(SyncState.ATTEMPT, attempt.with(to, "")));
    }
}
