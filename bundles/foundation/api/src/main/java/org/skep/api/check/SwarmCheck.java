package org.skep.api.check;

/**
 * A check that runs once for up to a minute, on the manager that runs {@code doctor}. The swarm may have no leader.
 * Register an implementation as a service.
 */
public interface SwarmCheck extends Check {}
