package org.skep.api.network;

/**
 * A range of addresses on the LAN, from which one host's engine assigns addresses.
 *
 * @param engineNetworkId the ID of the network in that engine, which changes when the network is created again
 * @param cidr the range in CIDR notation
 */
public record LanRange(String engineNetworkId, String cidr) {}
