package org.skep.testkit;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.store.Consensus;

/** A Raft group whose leadership and members the test sets. */
final class TestConsensus implements Consensus {

    private final String self;
    private boolean leading;
    private long term;
    private int voters = 1;
    private int reachable = 1;

    TestConsensus(String self) {
        this.self = self;
    }

    void setLeading(boolean value) {
        leading = value;
        term++;
    }

    void setMembers(int voterCount, int reachableCount) {
        if (reachableCount < 1 || reachableCount > voterCount) {
            throw new IllegalArgumentException(reachableCount + " of " + voterCount + " managers cannot be reachable");
        }
        voters = voterCount;
        reachable = reachableCount;
    }

    @Override
    public Status status() {
        List<Member> members = new ArrayList<>();
        for (int i = 0; i < voters; i++) {
            members.add(new Member(i == 0 ? self : "voter" + i, true, i < reachable, 0));
        }
        return new Status(self, true, leading ? Optional.of(self) : Optional.empty(), term, 0, 0, members);
    }

    /** Reports no changes, because no thread waits for a change. */
    @Override
    public Follower follow(Consumer<Status> listener) {
        return () -> {};
    }

    @Override
    public CompletionStage<Void> barrier() {
        return leading
                ? CompletableFuture.completedStage(null)
                : CompletableFuture.failedStage(
                        SkepException.state(ErrorCodes.NO_LEADER, "the swarm has no leader", ""));
    }

    @Override
    public CompletionStage<Void> add(String nodeId, Duration timeout) {
        throw new UnsupportedOperationException("use TestSwarm.setManagers");
    }

    @Override
    public CompletionStage<Void> remove(String nodeId) {
        throw new UnsupportedOperationException("use TestSwarm.setManagers");
    }
}
