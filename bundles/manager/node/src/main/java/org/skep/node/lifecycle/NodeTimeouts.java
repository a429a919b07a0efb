package org.skep.node.lifecycle;

import java.time.Duration;

/**
 * The timeouts of a node's membership operations.
 *
 * @param leadership the time allowed for this node to become the leader of the swarm that it creates
 * @param ready the time allowed for the first node of a new swarm to become ready
 * @param join the time allowed for a whole join, until the node is ready
 * @param leaveCleanup the time allowed for tasks to stop when the node leaves
 * @param stepDown the time allowed for the demotion of a manager that leaves
 * @param retryDelay the delay before a failed role change is retried
 * @param addressPollInterval the interval between checks of the host's addresses
 */
public record NodeTimeouts(
        Duration leadership,
        Duration ready,
        Duration join,
        Duration leaveCleanup,
        Duration stepDown,
        Duration retryDelay,
        Duration addressPollInterval) {

    public static final NodeTimeouts DEFAULT = new NodeTimeouts(
            Duration.ofSeconds(30),
            Duration.ofSeconds(15),
            Duration.ofSeconds(20),
            Duration.ofSeconds(70),
            Duration.ofSeconds(10),
            Duration.ofSeconds(2),
            Duration.ofSeconds(10));
}
