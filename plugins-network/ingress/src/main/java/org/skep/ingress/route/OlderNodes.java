package org.skep.ingress.route;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.api.swarm.Index;
import org.skep.api.swarm.NodeInfo;
import org.skep.api.swarm.SwarmView;

/**
 * Nodes of version 0.2 would ignore the options of a route, and serve a protected route to everyone. Options are
 * refused while the swarm has such a node, and such a node that joins later runs no proxy.
 */
public final class OlderNodes {

    private static final int REQUIRED_LEVEL = 3;

    private static final Index<Site> NEWER_SITES =
            Index.matching(site -> !Site.routes(List.of(site)).allMatch(OlderNodes::canServe));

    private OlderNodes() {}

    public static boolean isCurrent(NodeInfo node) {
        return node.featureLevel() >= REQUIRED_LEVEL;
    }

    static boolean canServe(Route route) {
        return route.options().equals(RouteOptions.NONE) && !Route.isWildcard(route.host());
    }

    /** Whether older nodes can serve all routes, after the sites have replaced the stored sites of the host names. */
    public static boolean canServe(SwarmView view, Set<String> hosts, List<Site> sites) {
        return Site.routes(sites).allMatch(OlderNodes::canServe)
                && view.resourcesBy(Site.TYPE, NEWER_SITES).stream()
                        .map(Site::host)
                        .allMatch(hosts::contains)
                && Maintenance.all(view).isEmpty()
                && view.setting(IngressSettings.PROXY_PROTOCOL).isEmpty();
    }

    /** Omits the nodes that have not reported their version yet. */
    static List<NodeInfo> in(SwarmView view) {
        return view.nodes().stream()
                .filter(node ->
                        !isCurrent(node) && !node.down() && !node.hostname().isEmpty())
                .toList();
    }

    /** Returns the host names of the older nodes that run the proxy. */
    public static List<String> withProxy(SwarmView view) {
        return ProxySettings.of(view).stream()
                .flatMap(settings -> in(view).stream().filter(node -> settings.selects(node.id())))
                .map(NodeInfo::hostname)
                .toList();
    }

    /** @param feature completes the sentence "Skep does not support ..." */
    public static void requireNone(SwarmView view, String feature) {
        String names = in(view).stream().map(NodeInfo::hostname).collect(Collectors.joining(", "));
        if (!names.isEmpty()) {
            throw SkepException.state(
                    "OLDER_NODES",
                    "Skep on " + names + " does not support " + feature + " yet",
                    "upgrade all nodes first");
        }
    }
}
