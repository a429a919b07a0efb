package org.skep.api.network;

import java.time.Duration;

/**
 * The result of a connectivity check from this host to a peer on an overlay network.
 *
 * @param nodeId the peer's node ID
 * @param reached whether the peer responded
 * @param mtu the size of the largest packet that reaches the peer; 0 if unknown
 * @param roundTrip the round-trip time of a small packet; zero if unknown
 * @param names whether the peer's DNS server answers service discovery queries
 * @param trouble the most likely problem, worded without naming the hosts; empty if there is none
 */
public record HostPath(String nodeId, boolean reached, int mtu, Duration roundTrip, boolean names, String trouble) {}
