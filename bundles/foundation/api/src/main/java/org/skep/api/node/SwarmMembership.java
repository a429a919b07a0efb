package org.skep.api.node;

/**
 * This node's identity in its swarm. This service is available while the node is in a swarm.
 *
 * @param nodeId the 25-character node ID, which does not change while the node is in the swarm
 * @param clusterId the swarm's ID
 */
public record SwarmMembership(String nodeId, String clusterId) {}
