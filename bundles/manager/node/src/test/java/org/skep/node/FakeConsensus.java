package org.skep.node;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.skep.store.Consensus;
import org.skep.store.generation.Generation;

/** A Raft group whose members are controlled by the test. */
public final class FakeConsensus implements Consensus {

    private final String self;
    private final Map<String, Member> members = new LinkedHashMap<>();
    private final List<Consumer<Status>> listeners = new CopyOnWriteArrayList<>();
    private final List<String> calls = new ArrayList<>();
    private CompletableFuture<Void> held;
    private RuntimeException failure;
    private String leader;
    private volatile Optional<Generation> generation = Optional.of(Generation.NONE);

    public FakeConsensus(String self) {
        this.self = self;
        this.leader = self;
    }

    public synchronized void member(String nodeId, boolean voter, boolean reachable) {
        members.put(nodeId, new Member(nodeId, voter, reachable, 0));
        notifyListeners();
    }

    synchronized void leader(String nodeId) {
        leader = nodeId;
        notifyListeners();
    }

    /** @param next empty if Raft has not started */
    void generation(Optional<Generation> next) {
        generation = next;
    }

    @Override
    public Optional<Generation> generation() {
        return generation;
    }

    /** Delays membership changes until {@link #release}. */
    public synchronized void hold() {
        held = new CompletableFuture<>();
    }

    public void release() {
        CompletableFuture<Void> waiting;
        synchronized (this) {
            waiting = held;
            held = null;
        }
        waiting.complete(null);
    }

    /** Makes membership changes fail with this exception; null restores them. */
    public synchronized void fail(RuntimeException next) {
        failure = next;
    }

    public synchronized List<String> calls() {
        return List.copyOf(calls);
    }

    private void notifyListeners() {
        listeners.forEach(follower -> follower.accept(status()));
    }

    @Override
    public synchronized Status status() {
        boolean voter =
                Optional.ofNullable(members.get(self)).filter(Member::voter).isPresent();
        return new Status(self, voter, Optional.ofNullable(leader), 1, 1, 1, List.copyOf(members.values()));
    }

    @Override
    public Follower follow(Consumer<Status> listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    @Override
    public CompletionStage<Void> barrier() {
        return CompletableFuture.completedStage(null);
    }

    @Override
    public CompletionStage<Void> add(String nodeId, Duration timeout) {
        return change("add " + nodeId, () -> member(nodeId, true, true));
    }

    @Override
    public CompletionStage<Void> remove(String nodeId) {
        return change("remove " + nodeId, () -> {
            synchronized (this) {
                members.computeIfPresent(nodeId, (id, member) -> new Member(id, false, member.reachable(), 0));
            }
            notifyListeners();
        });
    }

    private synchronized CompletionStage<Void> change(String call, Runnable effect) {
        calls.add(call);
        if (failure != null) {
            return CompletableFuture.failedStage(failure);
        }
        if (held != null) {
            return held.thenRun(effect);
        }
        effect.run();
        return CompletableFuture.completedStage(null);
    }
}
