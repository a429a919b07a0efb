package org.skep.daemon;

/** The bootstrap mode of this manager. This service is registered together with the condition {@code Roles#MANAGER}. */
public enum ManagerStart {

    /** Create a new swarm ({@code swarm init}), with this node as its only manager and no existing state. */
    FOUND,

    /**
     * The normal start, for both a restart and a new manager: keep the Raft membership, and use any stored state. A
     * manager without state is a non-voter until the leader promotes it.
     */
    JOIN,

    /** Keep the stored state, and remove all other managers from the Raft membership. */
    FORCE_NEW_CLUSTER
}
