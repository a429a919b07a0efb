package org.skep.migration;

import static org.skep.migration.EngineJson.labels;
import static org.skep.migration.EngineJson.text;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.skep.api.network.Cidr;
import org.skep.docker.json.JsonValue;
import org.skep.protocol.NetworkDescriptions;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.control.MigratedNode;
import org.skep.protocol.control.MigrationObjects;
import org.skep.rules.Outdated;

/** Converts the state of swarm mode to a plan, without any request. */
record PlanBuilder(SwarmModeState source, Findings findings) {

    /**
     * @param nodes the Skep nodes by node ID in swarm mode
     * @param engineVolumes each engine's list of volumes, by Skep node ID
     * @param taken the ranges that Skep's networks and the hosts' routes use
     */
    MigrationPlan build(Map<String, Node> nodes, Map<String, JsonValue> engineVolumes, List<Cidr> taken) {
        SpecConverter converter = new SpecConverter(source, nodes, findings);
        VolumePlanner volumes = new VolumePlanner(source, nodes, engineVolumes, findings);
        MigrationObjects.Builder objects = MigrationObjects.newBuilder();
        for (JsonValue network : source.migratedNetworks()) {
            findings.attempt(
                    "network " + text(network, "Name"), () -> objects.addNetworks(converter.convert(network, taken)));
        }
        for (SwarmModeService service : source.migratedServices()) {
            findings.attempt("service " + service.name(), () -> {
                ServiceSpec spec = converter.convert(service);
                checkConstraints(service, spec, nodes);
                volumes.add(service, spec);
                List<String> attached =
                        service.networkIds().stream().map(source::networkName).toList();
                objects.getNetworksList().stream()
                        .filter(network ->
                                attached.contains(network.getAnnotations().getName()))
                        .forEach(network ->
                                NetworkDescriptions.portWarning(network, spec).ifPresent(findings::warn));
                objects.addServices(spec);
            });
        }
        for (SwarmModeService service : source.services()) {
            if (service.hasCompleted()) {
                findings.attempt("service " + service.name(), () -> {
                    objects.addServices(converter.convert(service));
                    addCompletedTasks(objects, service, nodes);
                });
            }
        }
        for (SwarmModeNode node : source.nodes()) {
            if (nodes.containsKey(node.id())) {
                objects.addNodes(MigratedNode.newBuilder()
                        .setId(nodes.get(node.id()).getId())
                        .putAllLabels(labels(node.json(), "Spec.Labels"))
                        .setAvailability(NodeSpec.Availability.valueOf(
                                node.availability().toUpperCase(Locale.ROOT))));
            }
        }
        return new MigrationPlan(
                source,
                ids(nodes),
                volumes.homes(),
                objects.addAllVolumes(volumes.volumes())
                        .addAllTasks(volumes.tasks())
                        .build());
    }

    private static void addCompletedTasks(
            MigrationObjects.Builder objects, SwarmModeService service, Map<String, Node> nodes) {
        long slot = 0;
        for (SwarmModeTask task : service.lastTasks()) {
            objects.addCompletedTasksBuilder()
                    .setService(service.name())
                    .setSlot(service.isGlobal() ? 0 : ++slot)
                    .setNodeId(nodes.getOrDefault(task.nodeId(), Node.getDefaultInstance())
                            .getId());
        }
    }

    /** Skep's nodes have their own roles, host names and engine labels, which may differ from swarm mode's. */
    private void checkConstraints(SwarmModeService service, ServiceSpec spec, Map<String, Node> nodes) {
        for (SwarmModeTask task : service.tasks()) {
            if (!task.isRunning() || !nodes.containsKey(task.nodeId())) {
                continue;
            }
            SwarmModeNode node = source.node(task.nodeId()).orElseThrow();
            Node.Builder labeled = nodes.get(task.nodeId()).toBuilder();
            labeled.getSpecBuilder().getAnnotationsBuilder().putAllLabels(labels(node.json(), "Spec.Labels"));
            if (!Outdated.meetsConstraints(labeled.build(), spec.getTask())) {
                findings.refuse(
                        "service " + service.name() + " runs on node " + node.hostname()
                                + ", but Skep's node does not meet "
                                + spec.getTask().getPlacement().getConstraintsList(),
                        "give the node the same role, host name and engine labels");
            }
        }
    }

    static Map<String, String> ids(Map<String, Node> nodes) {
        Map<String, String> ids = new TreeMap<>();
        nodes.forEach((sourceId, node) -> ids.put(sourceId, node.getId()));
        return ids;
    }
}
