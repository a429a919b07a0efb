package org.skep.raft.core;

import java.util.Map;
import java.util.Optional;

/**
 * An immutable view of a manager's Raft state.
 *
 * @param leader the leader's node ID, or empty if unknown
 * @param isLeader whether this manager considers itself the leader
 * @param committedInTerm whether this manager is the leader and has committed an entry in the current term
 * @param matchIndexes the match index of each reachable manager; empty on followers
 * @param position the position of this manager's disk
 */
public record RaftStatus(
        long term,
        Optional<String> leader,
        boolean isLeader,
        boolean committedInTerm,
        long commit,
        RaftConfiguration configuration,
        Map<String, Long> matchIndexes,
        RaftLogPosition position) {}
