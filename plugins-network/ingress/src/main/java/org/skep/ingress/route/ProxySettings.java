package org.skep.ingress.route;

import java.util.List;
import java.util.Optional;
import org.skep.api.swarm.NodeInfo;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.SwarmView;

/**
 * The settings that the nodes' proxies need. The resource exists only while the swarm has a route.
 *
 * @param clientIpHeader the header in which trusted proxies name the client; empty for {@code X-Forwarded-For}
 * @param accountThumbprint the thumbprint of the ACME account's key; empty if there is no account yet
 * @param nodeIds the nodes that run the proxy, unless all nodes do
 */
public record ProxySettings(
        int httpPort,
        int httpsPort,
        List<String> trustedProxies,
        List<String> proxyProtocolPeers,
        String clientIpHeader,
        String accountThumbprint,
        boolean allNodes,
        List<String> nodeIds) {

    public static final ResourceType<ProxySettings> TYPE =
            ResourceType.of("proxy", ProxySettings.class).deliveredToNodes();

    public static final String NAME = "settings";

    public static Optional<ProxySettings> of(SwarmView view) {
        return view.get(TYPE, NAME);
    }

    public static ProxySettings desired(SwarmView view, String thumbprint) {
        String label = view.setting(IngressSettings.NODE_LABEL);
        boolean allNodes = label.isEmpty();
        List<String> nodeIds = view.nodes().stream()
                .filter(node -> !allNodes && hasLabel(node, label))
                .map(NodeInfo::id)
                .sorted()
                .toList();
        return new ProxySettings(
                IngressSettings.httpPort(view),
                IngressSettings.httpsPort(view),
                IngressSettings.subnets(view, IngressSettings.TRUSTED_PROXIES),
                IngressSettings.subnets(view, IngressSettings.PROXY_PROTOCOL),
                view.setting(IngressSettings.CLIENT_IP_HEADER),
                thumbprint,
                allNodes,
                nodeIds);
    }

    private static boolean hasLabel(NodeInfo node, String label) {
        String[] keyAndValue = label.split("=", 2);
        return keyAndValue[1].equals(node.labels().get(keyAndValue[0]));
    }

    public boolean selects(String nodeId) {
        return allNodes || nodeIds.contains(nodeId);
    }

    boolean selectsNoNode() {
        return !allNodes && nodeIds.isEmpty();
    }
}
