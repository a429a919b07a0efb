package org.skep.api.node;

/**
 * The IDs of the {@code org.osgi.service.condition.Condition} services for this node's roles in the swarm. A component
 * that targets one with {@code @SatisfyingConditionTarget} is active only while the node has that role.
 */
public final class Roles {

    /** This node takes part in Raft and holds the cluster's state. */
    public static final String MANAGER = "skep.manager";

    /** This node is the leader, which runs the orchestrator, the scheduler and the dispatcher. */
    public static final String LEADER = "skep.leader";

    /** This node is in a swarm and runs tasks. Managers are workers, too. */
    public static final String WORKER = "skep.worker";

    private Roles() {}
}
