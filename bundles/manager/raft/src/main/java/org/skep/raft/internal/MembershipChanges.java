package org.skep.raft.internal;

import java.util.ArrayDeque;
import java.util.Deque;
import org.skep.api.SkepException;
import org.skep.raft.core.Raft;

/** Queues membership changes and applies one change at a time, as soon as that change is safe. */
final class MembershipChanges {

    private final Deque<PendingChange> changes = new ArrayDeque<>();

    /** @param deadline the time at which to stop waiting for the change to become safe */
    private record PendingChange(String nodeId, boolean voter, long deadline, RaftRequest<Void> request) {}

    void add(String nodeId, boolean voter, long deadline, RaftRequest<Void> request) {
        changes.add(new PendingChange(nodeId, voter, deadline, request));
    }

    boolean isEmpty() {
        return changes.isEmpty();
    }

    void advance(Raft raft, long now) {
        while (!changes.isEmpty()) {
            PendingChange change = changes.peek();
            if (change.request().hasFailed()) {
                changes.remove();
                continue;
            }
            String nodeId = change.nodeId();
            switch (raft.changeMembership(nodeId, change.voter())) {
                case BEGUN -> {
                    change.request().begin();
                    return;
                }
                case LATER -> {
                    return;
                }
                case DONE -> changes.remove().request().complete(null);
                case NO_LEADER -> failAll();
                case NOT_CAUGHT_UP -> {
                    if (!failIfExpired(change, now, RaftErrors.notCaughtUp(nodeId))) {
                        return;
                    }
                }
                case QUORUM_WOULD_BE_LOST -> {
                    if (!failIfExpired(change, now, RaftErrors.wouldLoseQuorum(nodeId))) {
                        return;
                    }
                }
            }
        }
    }

    private boolean failIfExpired(PendingChange change, long now, SkepException error) {
        if (now < change.deadline()) {
            return false;
        }
        changes.remove();
        change.request().reject(error);
        return true;
    }

    void failAll() {
        while (!changes.isEmpty()) {
            changes.remove().request().failNotLeader();
        }
    }
}
