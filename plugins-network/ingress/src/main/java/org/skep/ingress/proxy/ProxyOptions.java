package org.skep.ingress.proxy;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import org.skep.ingress.traffic.LogReceiver;

/**
 * The part of the configuration whose change requires a new HAProxy process.
 *
 * @param stripDepths the numbers of path segments that routes remove, in ascending order
 * @param limitedPools the pools of the routes with {@code max-body}
 * @param dashboard the address and port of this node's dashboard; empty if the dashboard has no fixed port
 * @param publishAddress the only address to listen on; empty for all addresses
 * @param healthy false if this node cannot reach any task
 */
record ProxyOptions(
        int httpPort,
        int httpsPort,
        List<String> trustedProxies,
        List<String> proxyProtocolPeers,
        String clientIpHeader,
        List<Integer> stripDepths,
        SortedSet<String> limitedPools,
        String dashboard,
        Optional<String> publishAddress,
        boolean healthy) {

    /** Nodes on one machine have the same HTTP port, so each needs its own address for the log. */
    InetSocketAddress logAddress() {
        return new InetSocketAddress(publishAddress.orElse(LogReceiver.ADDRESS), httpPort);
    }
}
