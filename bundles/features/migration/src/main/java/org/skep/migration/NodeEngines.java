package org.skep.migration;

import static org.skep.migration.EngineJson.copy;
import static org.skep.migration.EngineJson.elements;
import static org.skep.migration.EngineJson.labels;
import static org.skep.migration.EngineJson.list;
import static org.skep.migration.EngineJson.text;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.skep.api.SkepException;
import org.skep.api.runtime.ContainerLabels;
import org.skep.control.Control;
import org.skep.docker.json.JsonReader;
import org.skep.docker.json.JsonValue;
import org.skep.protocol.control.EngineReportList;
import org.skep.protocol.control.QueryEnginesRequest;
import org.skep.protocol.reach.EngineQuery;
import org.skep.protocol.reach.EngineReport;

/**
 * Queries the Docker Engines of the nodes through the leader.
 *
 * @param hostnames the host names of the nodes to query, by Skep node ID
 */
record NodeEngines(Control control, Map<String, String> hostnames) {

    /** A container in an engine's list. */
    record EngineContainer(String hostname, JsonValue json) {

        private Map<String, String> containerLabels() {
            return labels(json, "Labels");
        }

        boolean isSkepTask() {
            return containerLabels().containsKey(ContainerLabels.TASK);
        }

        /** Skep's tasks also have swarm mode's labels. */
        boolean isSwarmModeTask() {
            return containerLabels().containsKey("com.docker.swarm.task.id") && !isSkepTask();
        }

        String service() {
            return containerLabels().getOrDefault("com.docker.swarm.service.name", "");
        }

        /** Returns those of the networks to which the container is attached. */
        List<String> attachedTo(Set<String> networks) {
            return json.at("NetworkSettings.Networks").stream()
                    .flatMap(attached -> copy(attached).keySet().stream())
                    .filter(networks::contains)
                    .toList();
        }

        String describe() {
            String name = list(json, "Names").stream()
                    .map(first -> first.text().replaceFirst("^/", ""))
                    .findFirst()
                    .orElse(text(json, "Id"));
            return "container " + name + " on node " + hostname;
        }
    }

    /** Returns one report for each node. A node that does not respond gets a report with a problem. */
    static List<EngineReport> reports(Control control, EngineQuery.Kind kind, Set<String> nodeIds) {
        QueryEnginesRequest request = QueryEnginesRequest.newBuilder()
                .setKind(kind)
                .addAllNodeIds(nodeIds)
                .build();
        return control.leader().list(leader -> leader.queryEngines(request), EngineReportList::getReportsList);
    }

    /** Returns each engine's response by Skep node ID, or throws if an engine does not respond. */
    Map<String, JsonValue> query(EngineQuery.Kind kind) {
        Map<String, JsonValue> responses = new LinkedHashMap<>();
        for (EngineReport report : reports(control, kind, hostnames.keySet())) {
            if (!report.getProblem().isEmpty()) {
                throw SkepException.state(
                        "NODE_UNREACHABLE",
                        "cannot query the Docker Engine of a node: " + report.getProblem(),
                        "start skepd and the engine on that node");
            }
            responses.put(report.getNodeId(), JsonReader.read(report.getJson().toByteArray()));
        }
        return responses;
    }

    List<EngineContainer> containers() {
        return containers(EngineQuery.Kind.CONTAINERS);
    }

    /** Includes the stopped containers. */
    List<EngineContainer> allContainers() {
        return containers(EngineQuery.Kind.ALL_CONTAINERS);
    }

    private List<EngineContainer> containers(EngineQuery.Kind kind) {
        List<EngineContainer> containers = new ArrayList<>();
        query(kind)
                .forEach((nodeId, response) -> elements(response)
                        .forEach(container -> containers.add(new EngineContainer(hostnames.get(nodeId), container))));
        return containers;
    }

    /** Returns one line for each matching network that an engine still has. */
    List<String> remainingNetworks(Predicate<JsonValue> filter) {
        List<String> remaining = new ArrayList<>();
        query(EngineQuery.Kind.NETWORKS)
                .forEach((nodeId, response) -> elements(response).stream()
                        .filter(filter)
                        .forEach(network -> remaining.add(
                                "node " + hostnames.get(nodeId) + " still has network " + text(network, "Name"))));
        return remaining;
    }

    /** Refuses containers that are not tasks on the networks, because a network that is in use cannot be replaced. */
    void refuseStandaloneContainers(Set<String> networks, Findings findings) {
        for (EngineContainer container : containers()) {
            if (!container.isSkepTask() && !container.isSwarmModeTask()) {
                container
                        .attachedTo(networks)
                        .forEach(network -> findings.refuse(
                                container.describe() + " is attached to network " + network,
                                "disconnect the container now, and connect it again afterwards"));
            }
        }
    }
}
