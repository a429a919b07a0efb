package org.skep.migration;

import static org.skep.migration.EngineJson.labels;
import static org.skep.migration.EngineJson.text;

import java.util.LinkedHashMap;
import java.util.Map;
import org.skep.api.network.NetworkOptions;
import org.skep.control.Clusters;
import org.skep.control.Control;
import org.skep.docker.json.JsonReader;
import org.skep.docker.json.JsonValue;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.reach.EngineQuery;
import org.skep.protocol.reach.EngineReport;

/** Finds the Skep node on each engine of swarm mode, by the node ID that the engine reports. */
record NodeMatcher(Control control, SwarmModeState source, int port, Findings findings) {

    /** Returns the Skep nodes by node ID in swarm mode. */
    Map<String, Node> match() {
        Map<String, Node> candidates = new LinkedHashMap<>();
        control.nodes().list().stream()
                .filter(node -> node.getStatus().getState() == NodeStatus.State.READY)
                .filter(NodeMatcher::runsContainers)
                .forEach(node -> candidates.put(node.getId(), node));
        Map<String, Node> matched = new LinkedHashMap<>();
        for (EngineReport report : NodeEngines.reports(control, EngineQuery.Kind.INFO, candidates.keySet())) {
            if (report.getProblem().isEmpty()) {
                JsonValue info = JsonReader.read(report.getJson().toByteArray());
                source.node(text(info, "Swarm.NodeID")).ifPresent(node -> {
                    matched.put(node.id(), candidates.get(report.getNodeId()));
                    new SwarmModeChecks(source, findings).checkEngine(node, info);
                    new HostDifferences(source, node, findings).checkFirewall(report.getUserRulesList());
                });
            } else {
                findings.warn(report.getProblem());
            }
        }
        for (SwarmModeNode node : source.nodes()) {
            if (matched.containsKey(node.id())) {
                check(node.hostname(), matched.get(node.id()));
            } else if (node.isReady()) {
                findings.refuse(
                        "node " + node.hostname() + " has no ready Skep node of this version with the runtime docker."
                                + " Start skepd there, and run: " + joinCommand(node));
            }
        }
        return matched;
    }

    private static boolean runsContainers(Node node) {
        return node.getDescription().getEngine().getPluginsList().stream()
                .anyMatch(plugin ->
                        plugin.getType().equals("Runtime") && plugin.getName().equals("docker"));
    }

    private String joinCommand(SwarmModeNode node) {
        Clusters.Invitation invitation = control.clusters()
                .joinToken(node.isManager() ? NodeRole.NODE_ROLE_MANAGER : NodeRole.NODE_ROLE_WORKER, false);
        return "skep swarm join --listen-addr 0.0.0.0:" + port + " --token " + invitation.token() + " "
                + invitation.managers().stream().findFirst().orElse("MANAGER:" + port);
    }

    private void check(String hostname, Node node) {
        String subject = "node " + hostname;
        String hint = "see \"node inspect --pretty " + node.getId() + "\"";
        String obstacle = node.getDescription().getNetworking().getObstacle();
        if (!obstacle.isEmpty() && !source.overlayNetworks().isEmpty()) {
            findings.refuse(subject + " cannot use Skep's overlay networks: " + obstacle, hint);
        }
        boolean encrypted = source.overlayNetworks().stream()
                .anyMatch(network -> labels(network, "Options").containsKey(NetworkOptions.ENCRYPTED));
        if (encrypted && node.getDescription().getNetworking().getPublicKey().isEmpty()) {
            findings.refuse(subject + " cannot use encrypted networks, because it lacks WireGuard", hint);
        }
        if (node.getDescription().getNetworking().getPublicKey().isEmpty()
                && control.clusters().get().getSpec().getEncryptIngress()) {
            findings.refuse(
                    subject + " cannot use the encrypted ingress network, because it lacks WireGuard",
                    "install wireguard-tools there and restart skepd, or run \"swarm update --encrypt-ingress=false\"");
        }
        if (!source.contentIds().isEmpty() && !node.getDescription().getGivesFiles()) {
            findings.refuse(subject + " cannot provide secrets and configs to tasks, because it has no tmpfs", hint);
        }
    }
}
