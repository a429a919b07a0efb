package org.skep.control.testing;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.skep.store.Consensus;

/** A {@link Consensus} that the test controls. Barriers complete immediately unless {@link #barriers} is set. */
public final class FakeConsensus implements Consensus {

    private final List<Consumer<Status>> followers = new CopyOnWriteArrayList<>();
    private final AtomicInteger barrierCount = new AtomicInteger();
    private volatile Status status;
    private volatile Supplier<CompletionStage<Void>> barriers = () -> CompletableFuture.completedFuture(null);

    /** Starts with {@code self} as the only member and the leader. */
    public FakeConsensus(String self) {
        status = new Status(self, true, Optional.of(self), 1, 10, 10, List.of(new Member(self, true, true, 10)));
    }

    /** Replaces the members. */
    public FakeConsensus members(Member... members) {
        return become(new Status(
                status.self(),
                status.voter(),
                status.leader(),
                status.term(),
                status.commitIndex(),
                status.appliedIndex(),
                List.of(members)));
    }

    /** Adds a member. */
    public FakeConsensus with(String nodeId, boolean voter, boolean reachable) {
        List<Member> members = new ArrayList<>(status.members());
        members.add(new Member(nodeId, voter, reachable, 10));
        return members(members.toArray(Member[]::new));
    }

    /** Sets the leader. */
    public FakeConsensus withLeader(Optional<String> leader) {
        return become(new Status(
                status.self(),
                status.voter(),
                leader,
                status.term() + 1,
                status.commitIndex(),
                status.appliedIndex(),
                status.members()));
    }

    /** Sets the result of later barriers. */
    public void barriers(Supplier<CompletionStage<Void>> next) {
        barriers = next;
    }

    /** Returns the number of requested barriers. */
    public int barrierCount() {
        return barrierCount.get();
    }

    /** Returns the number of status subscribers. */
    public int subscriberCount() {
        return followers.size();
    }

    private FakeConsensus become(Status next) {
        status = next;
        followers.forEach(follower -> follower.accept(next));
        return this;
    }

    @Override
    public Status status() {
        return status;
    }

    @Override
    public Follower follow(Consumer<Status> listener) {
        followers.add(listener);
        return () -> followers.remove(listener);
    }

    @Override
    public CompletionStage<Void> barrier() {
        barrierCount.incrementAndGet();
        return barriers.get();
    }

    @Override
    public CompletionStage<Void> add(String nodeId, Duration patience) {
        throw new AssertionError("control must not add members");
    }

    @Override
    public CompletionStage<Void> remove(String nodeId) {
        throw new AssertionError("control must not remove members");
    }
}
