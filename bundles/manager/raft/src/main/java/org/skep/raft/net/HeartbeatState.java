package org.skep.raft.net;

/**
 * The Raft state that a manager sends with each heartbeat.
 *
 * @param generation the generation of the sender's Raft configuration; empty if the sender has no configuration yet
 * @param term the sender's current term
 * @param isLeader whether the sender is the leader in that term
 */
public record HeartbeatState(String generation, long term, boolean isLeader) {

    /**
     * Returns whether both managers are in the same generation. A manager without a generation is compatible with every
     * generation.
     */
    boolean isCompatibleWith(HeartbeatState other) {
        return generation.isEmpty() || other.generation.isEmpty() || generation.equals(other.generation);
    }
}
