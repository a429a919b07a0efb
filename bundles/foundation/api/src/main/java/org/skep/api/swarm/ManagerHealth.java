package org.skep.api.swarm;

/**
 * The quorum and the capacity of the managers. Only the leader knows exactly which managers are reachable.
 *
 * @param mayFail how many more managers can fail without a loss of quorum
 * @param usedBytes the memory that the swarm's state needs on each manager
 * @param limitBytes the memory that the smallest manager has for the state
 */
public record ManagerHealth(int voters, int reachable, int mayFail, long usedBytes, long limitBytes) {}
