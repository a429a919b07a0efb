package org.skep.store;

import java.util.concurrent.CompletionStage;

/** Proposes entries to the Raft log. The service is registered while this node is the leader. */
public interface Proposer {

    /**
     * Appends an entry to the log. A proposer's entries are appended in the order of the calls.
     *
     * @return the entry's index, once it is durable on a quorum and applied to this manager's {@link StateMachine}.
     *     Fails with {@code NO_LEADER} if the entry will never be in the log. After any other failure, the outcome is
     *     unknown.
     */
    CompletionStage<Long> propose(byte[] entry);

    /**
     * Allocates disk space for this many bytes of entries, if no other manager can take over from a full disk.
     *
     * @throws org.skep.api.SkepException {@code LOG_UNWRITABLE}; the space that was already allocated stays usable
     */
    default void reserve(long bytes) {}
}
