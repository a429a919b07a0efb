package org.skep.raft.internal;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import org.skep.api.SkepException;
import org.skep.raft.core.Raft;
import org.skep.store.Proposer;

/** Tracks this manager's proposals until they are applied. */
final class PendingProposals implements Proposer {

    private final RaftDriver driver;
    /** In log order. */
    private final Deque<Proposal> pending = new ArrayDeque<>();

    private record Proposal(long index, RaftRequest<Long> request) {}

    PendingProposals(RaftDriver driver) {
        this.driver = driver;
    }

    /** Thread-safe. */
    @Override
    public CompletionStage<Long> propose(byte[] entry) {
        return driver.submit((raft, request) -> append(raft, entry, request));
    }

    /** Thread-safe. */
    @Override
    public void reserve(long bytes) {
        driver.reserve(bytes);
    }

    private void append(Raft raft, byte[] entry, RaftRequest<Long> request) {
        OptionalLong index = raft.isLeader() && request.begin() ? raft.propose(entry) : OptionalLong.empty();
        if (index.isPresent()) {
            pending.add(new Proposal(index.getAsLong(), request));
        } else {
            request.failNotLeader();
        }
    }

    void onApplied(long index) {
        if (!pending.isEmpty() && pending.peek().index() == index) {
            pending.remove().request().complete(index);
        }
    }

    /** Fails the proposals after this index, which could not be written. */
    void rejectAfter(long lastWrittenIndex, SkepException error) {
        while (!pending.isEmpty() && pending.peekLast().index() > lastWrittenIndex) {
            pending.removeLast().request().reject(error);
        }
    }

    void failAll() {
        while (!pending.isEmpty()) {
            pending.remove().request().failNotLeader();
        }
    }
}
