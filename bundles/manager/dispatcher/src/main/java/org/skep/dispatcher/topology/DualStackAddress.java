package org.skep.dispatcher.topology;

import java.util.List;
import org.skep.protocol.network.Attached;

/**
 * The addresses of a node, service or task on one network, in CIDR notation.
 *
 * @param ipv4 empty if there is no IPv4 address
 * @param ipv6 empty if there is no IPv6 address
 */
record DualStackAddress(String ipv4, String ipv6) {

    static DualStackAddress of(List<String> addresses) {
        return new DualStackAddress(first(addresses, /* ipv6= */ false), first(addresses, /* ipv6= */ true));
    }

    private static String first(List<String> addresses, boolean ipv6) {
        return addresses.stream()
                .filter(address -> address.contains(":") == ipv6)
                .findFirst()
                .orElse("");
    }

    Attached.Builder toAttached() {
        return Attached.newBuilder().setAddress(ipv4).setIpv6Address(ipv6);
    }
}
