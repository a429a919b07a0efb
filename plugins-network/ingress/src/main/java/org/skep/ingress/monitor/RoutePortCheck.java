package org.skep.ingress.monitor;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.check.Finding;
import org.skep.api.check.SwarmCheck;
import org.skep.api.swarm.NodeInfo;
import org.skep.api.swarm.NodeQueries;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.ingress.route.IngressSettings;
import org.skep.ingress.route.NodeProblem;
import org.skep.ingress.route.ProxySettings;

/** Connects to the ports of routes on each node. Unlike published ports, they pass through the host's firewall. */
@Component
public final class RoutePortCheck implements SwarmCheck {

    private final Swarm swarm;
    private final NodeQueries queries;

    @Activate
    public RoutePortCheck(@Reference Swarm swarm, @Reference NodeQueries queries) {
        this.swarm = swarm;
        this.queries = queries;
    }

    @Override
    public String name() {
        return "route-ports";
    }

    @Override
    public List<Finding> run() throws InterruptedException {
        SwarmView view = swarm.localView();
        Map<String, NodeInfo> targets = targetsBySender(view);
        Map<String, PortQuery.Arguments> requests = new HashMap<>();
        targets.forEach((sender, target) ->
                requests.put(sender, new PortQuery.Arguments(target.address(), IngressSettings.ports(view))));
        if (requests.isEmpty()) {
            return List.of();
        }
        NodeQueries.Responses<PortQuery.Response> responses = queries.send(PortQuery.QUERY, requests);
        List<Finding> findings = new ArrayList<>();
        responses.values().forEach((sender, response) -> {
            if (!response.closed().isEmpty()) {
                findings.add(closedPorts(view.node(sender).orElseThrow(), targets.get(sender), response.closed()));
            }
        });
        responses
                .errors()
                .forEach((sender, error) -> findings.add(Finding.warning(
                                "the ports were not checked: " + error,
                                "A closed port may go unnoticed.",
                                "Run doctor again when that node responds.")
                        .on(targets.get(sender).hostname())));
        return findings;
    }

    /** Each node checks the next node, because firewalls accept a host's connections to itself. */
    private static Map<String, NodeInfo> targetsBySender(SwarmView view) {
        List<String> reported =
                NodeProblem.all(view).stream().map(NodeProblem::hostname).toList();
        List<NodeInfo> nodes =
                view.nodes().stream().filter(node -> !node.down()).toList();
        Map<String, NodeInfo> targets = new HashMap<>();
        ProxySettings.of(view).ifPresent(settings -> {
            for (int i = 0; i < nodes.size(); i++) {
                NodeInfo target = nodes.get((i + 1) % nodes.size());
                if (settings.selects(target.id()) && !reported.contains(target.hostname())) {
                    targets.put(nodes.get(i).id(), target);
                }
            }
        });
        return targets;
    }

    /** The result is a warning, because a firewall may allow clients and refuse other nodes. */
    private static Finding closedPorts(NodeInfo sender, NodeInfo target, List<Integer> ports) {
        return Finding.warning(
                        "node " + sender.hostname() + " cannot connect to " + target.address() + " on port "
                                + ports.stream().map(String::valueOf).collect(Collectors.joining(" and ")),
                        "Clients may not reach routes through the node.",
                        "Allow the ports in the host's firewall.")
                .on(target.hostname());
    }
}
