package org.skep.dispatcher;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.store.Consensus;

/** A Raft group whose members and their reachability are set by the test. */
public final class FakeConsensus implements Consensus {

    public List<Member> members = List.of();

    /** Whether this manager cannot confirm its leadership. */
    public boolean isolated;

    /** Runs on every call to {@link #status}. */
    Runnable onStatusCall = () -> {};

    @Override
    public Status status() {
        onStatusCall.run();
        return new Status("n1", true, Optional.of("n1"), 1, 1, 1, members);
    }

    @Override
    public Follower follow(Consumer<Status> listener) {
        return () -> {};
    }

    @Override
    public CompletionStage<Void> barrier() {
        return isolated
                ? CompletableFuture.failedStage(SkepException.state(ErrorCodes.NO_LEADER, "no quorum", ""))
                : CompletableFuture.completedStage(null);
    }

    @Override
    public CompletionStage<Void> add(String nodeId, Duration timeout) {
        return CompletableFuture.completedStage(null);
    }

    @Override
    public CompletionStage<Void> remove(String nodeId) {
        return CompletableFuture.completedStage(null);
    }
}
