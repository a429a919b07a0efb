package org.skep.migration;

import static org.skep.migration.EngineJson.labels;
import static org.skep.migration.EngineJson.list;
import static org.skep.migration.EngineJson.text;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.skep.control.Stacks;
import org.skep.docker.json.JsonValue;
import org.skep.protocol.Annotations;
import org.skep.protocol.BindMounts;
import org.skep.protocol.Driver;
import org.skep.protocol.Mount;
import org.skep.protocol.Node;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.control.MigratedTask;
import org.skep.protocol.volume.VolumeLocation;

/** Determines the volumes of the migrated services, and the nodes on which the tasks with mounts ran. */
final class VolumePlanner {
    private final SwarmModeState source;
    private final Map<String, Node> nodes;
    private final Map<String, JsonValue> engineVolumes;
    private final Findings findings;
    private final Map<String, Volume> volumes = new TreeMap<>();
    private final Map<String, List<String>> homes = new TreeMap<>();
    private final List<MigratedTask> tasks = new ArrayList<>();

    /**
     * @param nodes the Skep nodes by node ID in swarm mode
     * @param engineVolumes each engine's list of volumes, by Skep node ID
     */
    VolumePlanner(
            SwarmModeState source, Map<String, Node> nodes, Map<String, JsonValue> engineVolumes, Findings findings) {
        this.source = source;
        this.nodes = nodes;
        this.engineVolumes = engineVolumes;
        this.findings = findings;
    }

    void add(SwarmModeService service, ServiceSpec spec) {
        if (spec.getTask().getContainer().getMountsCount() == 0) {
            return;
        }
        List<String> nodeIds = service.isReplicated()
                ? service.slotNodes()
                : service.tasks().stream()
                        .filter(SwarmModeTask::isRunning)
                        .map(SwarmModeTask::nodeId)
                        .toList();
        for (int i = 0; i < nodeIds.size(); i++) {
            long slot = i + 1L;
            source.node(nodeIds.get(i)).ifPresent(node -> addSlot(service, spec, slot, node));
        }
        if (service.isReplicated() && !SlotVolumes.named(spec).isEmpty()) {
            // A slot without a task may get data in Skep, which a rollback must find.
            homes.put(
                    service.name(),
                    Stream.concat(nodeIds.stream(), Stream.generate(() -> ""))
                            .limit(service.replicas())
                            .toList());
        }
        // A volume that no task has used yet has no location.
        SlotVolumes.named(spec).stream()
                .filter(mount -> !mount.getSource().contains("{{"))
                .forEach(mount ->
                        volumes.computeIfAbsent(mount.getSource(), name -> newVolume(mount, Optional.empty())));
    }

    private void addSlot(SwarmModeService service, ServiceSpec spec, long slot, SwarmModeNode node) {
        Node skepNode = nodes.get(node.id());
        boolean needsNode = service.replicas() == 1
                && !BindMounts.mayStartEmpty(spec)
                && spec.getTask().getContainer().getMountsList().stream().anyMatch(BindMounts::holdsData);
        for (Mount mount : SlotVolumes.expand(spec, slot, node)) {
            String name = mount.getSource();
            Volume volume = volumes.computeIfAbsent(name, missing -> newVolume(mount, findOnEngine(skepNode, name)));
            needsNode |= VolumeLocations.isTracked(volume);
            if (VolumeLocations.isTracked(volume) && skepNode != null) {
                volumes.put(name, VolumeLocations.with(volume, copyOn(skepNode)));
            }
        }
        if (skepNode != null) {
            tasks.add(MigratedTask.newBuilder()
                    .setService(service.name())
                    .setSlot(service.isReplicated() ? slot : 0)
                    .setNodeId(skepNode.getId())
                    .build());
        }
        if (needsNode && service.isReplicated() && !node.isActive()) {
            findings.refuse(
                    "service " + service.name() + " has its data on node " + node.hostname()
                            + ", whose availability is " + node.availability(),
                    "run \"docker node update --availability active " + node.hostname() + "\"");
        }
    }

    /** The leader determines from the tasks which services the copy binds to the node. */
    private static VolumeLocation copyOn(Node node) {
        return VolumeLocation.newBuilder()
                .setNodeId(node.getId())
                .setHostname(node.getDescription().getHostname())
                .setPerNode(true)
                .build();
    }

    private Optional<JsonValue> findOnEngine(Node skepNode, String name) {
        return Optional.ofNullable(skepNode).map(node -> engineVolumes.get(node.getId())).stream()
                .flatMap(response -> list(response, "Volumes").stream())
                .filter(volume -> text(volume, "Name").equals(name))
                .findFirst();
    }

    /** A mount has no driver for a volume that was created separately. The engine knows that volume's driver. */
    private static Volume newVolume(Mount mount, Optional<JsonValue> onEngine) {
        Mount.VolumeOptions options = mount.getVolumeOptions();
        Driver driver = options.getDriverConfig();
        if (!options.hasDriverConfig() && !options.containsLabels(Stacks.LABEL) && onEngine.isPresent()) {
            driver = Driver.newBuilder()
                    .setName(text(onEngine.get(), "Driver"))
                    .putAllOptions(labels(onEngine.get(), "Options"))
                    .build();
        }
        return Volume.newBuilder()
                .setSpec(VolumeSpec.newBuilder()
                        .setAnnotations(Annotations.newBuilder()
                                .setName(mount.getSource())
                                .putAllLabels(options.getLabelsMap()))
                        .setDriver(driver))
                .build();
    }

    List<MigratedTask> tasks() {
        return List.copyOf(tasks);
    }

    List<Volume> volumes() {
        return List.copyOf(volumes.values());
    }

    Map<String, List<String>> homes() {
        return Map.copyOf(homes);
    }
}
