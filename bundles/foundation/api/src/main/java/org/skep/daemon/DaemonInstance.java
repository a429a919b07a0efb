package org.skep.daemon;

/**
 * Identifies this run of the daemon. The launcher registers this service. Two daemons that use copies of one state
 * directory have the same node ID, but different instance IDs.
 *
 * @param id a random ID that changes with every start
 */
public record DaemonInstance(String id) {}
