package org.skep.ingress.route;

import java.util.List;
import java.util.Optional;
import org.skep.api.swarm.NodeInfo;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.SwarmView;

/**
 * The settings that the nodes' proxies need. The resource exists only while the swarm has a route.
 *
 * @param accountThumbprint the thumbprint of the ACME account's key; empty if there is no account yet
 * @param nodeIds the nodes that run the proxy, unless all nodes do
 */
public record ProxySettings(
        int httpPort,
        int httpsPort,
        List<String> trustedProxies,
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
        return new ProxySettings(
                IngressSettings.httpPort(view),
                IngressSettings.httpsPort(view),
                IngressSettings.trustedProxies(view),
                thumbprint,
                label.isEmpty(),
                label.isEmpty() ? List.of() : nodesWithLabel(label, view));
    }

    private static List<String> nodesWithLabel(String label, SwarmView view) {
        String[] keyAndValue = label.split("=", 2);
        return view.nodes().stream()
                .filter(node -> keyAndValue[1].equals(node.labels().get(keyAndValue[0])))
                .map(NodeInfo::id)
                .sorted()
                .toList();
    }

    public boolean selects(String nodeId) {
        return allNodes || nodeIds.contains(nodeId);
    }

    boolean selectsNoNode() {
        return !allNodes && nodeIds.isEmpty();
    }
}
