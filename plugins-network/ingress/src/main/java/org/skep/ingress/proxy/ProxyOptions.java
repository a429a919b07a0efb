package org.skep.ingress.proxy;

import java.util.List;

/**
 * The part of the configuration whose change requires a new HAProxy process.
 *
 * @param stripDepths the numbers of path segments that routes remove, in ascending order
 * @param dashboard the address and port of this node's dashboard; empty if the dashboard has no fixed port
 */
record ProxyOptions(
        int httpPort,
        int httpsPort,
        List<String> trustedProxies,
        List<String> proxyProtocolPeers,
        String clientIpHeader,
        List<Integer> stripDepths,
        String dashboard) {}
