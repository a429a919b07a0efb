package org.skep.ingress.route;

import java.util.ArrayList;
import java.util.List;
import org.skep.api.swarm.NodeInfo;
import org.skep.api.swarm.SwarmView;
import org.skep.ingress.text.Texts;

/** The reason why a node does not serve the current routes. Nodes report the reason as a network warning. */
public record NodeProblem(String hostname, String reason) {

    public static final String WARNING_PREFIX = "HTTP routes: ";

    public static List<NodeProblem> all(SwarmView view) {
        List<NodeProblem> problems = new ArrayList<>();
        for (NodeInfo node : view.nodes()) {
            for (String warning : node.networkWarnings()) {
                if (!node.down() && warning.startsWith(WARNING_PREFIX)) {
                    problems.add(new NodeProblem(node.hostname(), warning.substring(WARNING_PREFIX.length())));
                }
            }
        }
        return problems;
    }

    /** Returns one line for each problem, and a line if no node runs the proxy. */
    public static List<String> describeAll(SwarmView view) {
        if (ProxySettings.of(view).filter(ProxySettings::selectsNoNode).isPresent()) {
            return List.of("no node serves routes: no node has the label " + view.setting(IngressSettings.NODE_LABEL));
        }
        return all(view).stream()
                .map(problem -> "node " + problem.hostname() + ": " + Texts.line(problem.reason()))
                .toList();
    }
}
