package org.skep.store;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.skep.store.generation.Generation;

/** This manager's view of the Raft group. The service is registered while this node is a manager. Thread-safe. */
public interface Consensus {

    Status status();

    /** Returns the generation in this manager's log, or empty until Raft has opened its log and its port. */
    default Optional<Generation> generation() {
        return Optional.of(Generation.NONE);
    }

    /**
     * Subscribes to status changes: {@code listener} is called whenever the leader, the term or the members change. The
     * listener must not block.
     */
    Follower follow(Consumer<Status> listener);

    /**
     * A read barrier for linearizable reads. The barrier completes once this manager has confirmed its leadership after
     * the call, and has applied all entries acknowledged before the call. The barrier does not write to disk.
     * Concurrent calls share one confirmation.
     *
     * @return fails with {@code NO_LEADER} if this manager is not the leader or cannot confirm its leadership
     */
    CompletionStage<Void> barrier();

    /** Asks another manager to become the leader, as soon as one has all entries. Does nothing on a follower. */
    default void transferLeadership() {}

    /**
     * Promotes a learner to a voter. Membership changes run one at a time.
     *
     * @return completes when the change is committed, or immediately if the node is already a voter. Fails with
     *     {@code NOT_CAUGHT_UP} if the learner is not reachable and caught up within {@code timeout}, with
     *     {@code NO_LEADER} if this manager is not the leader and nothing was changed, and with {@code OUTCOME_UNKNOWN}
     *     if leadership was lost during the change.
     */
    CompletionStage<Void> add(String nodeId, Duration timeout);

    /**
     * Removes a voter from the group. A leader that removes itself stops being a {@link Proposer}, transfers leadership
     * to an up-to-date voter, and remains a learner until it is stopped.
     *
     * @return completes when the change is committed, or immediately if the node is not a voter. Fails immediately with
     *     {@code QUORUM_WOULD_BE_LOST} if the remaining reachable voters would not form a quorum, and otherwise like
     *     {@link #add}.
     */
    CompletionStage<Void> remove(String nodeId);

    /**
     * The Raft status of this manager.
     *
     * @param self this manager's node ID
     * @param voter whether this manager is a voter rather than a learner
     * @param leader the leader's node ID; empty if no leader is known
     */
    record Status(
            String self,
            boolean voter,
            Optional<String> leader,
            long term,
            long commitIndex,
            long appliedIndex,
            List<Member> members) {
        /** Writes continue meanwhile, so a manager is never completely up to date. */
        private static final long MAX_LOG_LAG = 1_000;

        public Status {
            members = List.copyOf(members);
        }

        /** Returns whether the node is a voter that this leader can count on for its quorum. */
        public boolean isCaughtUpVoter(String nodeId) {
            return members.stream()
                    .anyMatch(member -> member.nodeId().equals(nodeId)
                            && member.voter()
                            && (nodeId.equals(self)
                                    || member.reachable() && commitIndex - member.matchIndex() < MAX_LOG_LAG));
        }

        /** Returns whether this manager considers itself the leader. {@link Consensus#barrier} confirms it. */
        public boolean leads() {
            return leader.filter(self::equals).isPresent();
        }
    }

    /**
     * A voter or learner in the Raft group.
     *
     * @param reachable whether this manager is in direct contact with the member
     * @param matchIndex the last entry that the member is known to have; 0 unless this manager is the leader
     * @param heard whether the member is in contact with this manager or with any manager that this manager can reach
     */
    record Member(String nodeId, boolean voter, boolean reachable, long matchIndex, boolean heard) {

        /** Creates a member with no indirect contact. */
        public Member(String nodeId, boolean voter, boolean reachable, long matchIndex) {
            this(nodeId, voter, reachable, matchIndex, reachable);
        }
    }

    /**
     * A subscription to status changes, unrelated to the Raft follower role. Closing the subscription removes the
     * listener.
     */
    interface Follower extends AutoCloseable {
        @Override
        void close();
    }
}
