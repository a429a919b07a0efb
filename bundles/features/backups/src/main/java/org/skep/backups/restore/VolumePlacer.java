package org.skep.backups.restore;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.swarm.NodeQueries;
import org.skep.backups.node.NodeDisk;
import org.skep.control.server.volume.VolumeNodes;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.value.DecimalSize;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.rules.NodeRules;
import org.skep.rules.placement.PublishedPorts;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.View;

/** Chooses the nodes for volumes that wait for a restore. Never chooses a node that has other data of such a volume. */
public final class VolumePlacer {

    /**
     * @param obstacle why the group has no node
     * @param lacksSpace whether a node would be suitable if it had more space
     */
    public record Placement(VolumeGroup group, Optional<Node> node, String obstacle, boolean lacksSpace) {}

    public interface Disks {
        NodeQueries.Responses<NodeDisk.Report> query(Map<String, NodeDisk.Request> byNodeId)
                throws InterruptedException;
    }

    private final View view;
    private final List<Node> nodes;

    /** The volumes that each node has or will have, by node ID. */
    private final Map<String, List<Volume>> placed = new HashMap<>();

    public VolumePlacer(View view, List<Node> nodes) {
        this.view = view;
        this.nodes = nodes;
    }

    public static List<Node> usableNodes(View view) {
        return view.nodes().all().stream()
                .filter(node ->
                        VolumeNodes.isReady(node) && node.getSpec().getAvailability() == NodeSpec.Availability.ACTIVE)
                .filter(NodeRules::isHealthy)
                .toList();
    }

    public List<Placement> place(List<PendingVolume> pending, Disks disks) throws InterruptedException {
        Set<String> names = pending.stream().map(PendingVolume::name).collect(Collectors.toSet());
        view.volumes().all().stream()
                .filter(volume -> !names.contains(Names.of(volume)))
                .forEach(volume -> nodeOf(volume).ifPresent(id -> volumesOn(id).add(volume)));
        List<VolumeGroup> groups = VolumeGroup.of(pending, view);
        NodeDisk.Request request = new NodeDisk.Request(
                List.copyOf(names),
                PendingVolume.all(view).stream().map(PendingVolume::snapshot).toList());
        NodeQueries.Responses<NodeDisk.Report> reports = disks.query(nodes.stream()
                .filter(node -> groups.stream().anyMatch(group -> group.allows(node)))
                .collect(Collectors.toMap(Node::getId, node -> request)));
        List<Placement> placements = new ArrayList<>();
        for (VolumeGroup group : groups) {
            Placement placement = choose(group, reports);
            placement
                    .node()
                    .ifPresent(node -> group.volumes()
                            .forEach(volume -> volumesOn(node.getId()).add(volume.volume())));
            placements.add(placement);
        }
        return placements;
    }

    private Placement choose(VolumeGroup group, NodeQueries.Responses<NodeDisk.Report> reports) {
        List<String> rejections = new ArrayList<>();
        boolean lacksSpace = false;
        for (Node node : candidates(group)) {
            NodeDisk.Report report = reports.values().get(node.getId());
            Optional<String> rejection = report == null
                    ? Optional.of(reports.errors().get(node.getId()))
                    : findOtherData(group, node, report).or(() -> findReplicaLimit(group, node));
            if (rejection.isEmpty()) {
                rejection = findShortage(group, node, report);
                lacksSpace |= rejection.isPresent();
            }
            if (rejection.isEmpty()) {
                return new Placement(group, Optional.of(node), "", false);
            }
            rejections.add(rejection.get());
        }
        String obstacle = rejections.isEmpty() ? group.explainRejection(nodes) : rejections.get(0);
        return new Placement(group, Optional.empty(), obstacle, lacksSpace);
    }

    /** Data stays on its node, and with the other volumes of its services. Otherwise the volumes are spread. */
    private List<Node> candidates(VolumeGroup group) {
        Set<String> withData = Stream.concat(
                        group.volumes().stream().map(PendingVolume::volume),
                        group.tasks()
                                .flatMap(task -> VolumeUse.mounts(task).stream())
                                .flatMap(mount -> view.volumes().named(mount.getSource()).stream()))
                .flatMap(volume -> nodeOf(volume).stream())
                .collect(Collectors.toSet());
        List<Node> allowed = nodes.stream()
                .filter(group::allows)
                .sorted(Comparator.comparing((Node node) ->
                                !node.getDescription().getHostname().equals(group.formerHostname()))
                        .thenComparingInt(node -> volumesOn(node.getId()).size())
                        .thenComparing(Node::getId))
                .toList();
        List<Node> preferred =
                allowed.stream().filter(node -> withData.contains(node.getId())).toList();
        return preferred.isEmpty() ? allowed : preferred;
    }

    private static Optional<String> nodeOf(Volume volume) {
        List<VolumeLocation> current = VolumeLocations.current(volume);
        return Optional.of(new PendingVolume(volume).nodeId())
                .filter(id -> !id.isEmpty())
                .or(() -> current.size() == 1 ? Optional.of(current.get(0).getNodeId()) : Optional.empty());
    }

    private List<Volume> volumesOn(String nodeId) {
        return placed.computeIfAbsent(nodeId, id -> new ArrayList<>());
    }

    private static Optional<String> findOtherData(VolumeGroup group, Node node, NodeDisk.Report report) {
        return group.volumes().stream()
                .filter(volume -> report.withData().contains(volume.name())
                        && !VolumeLocations.isCurrentOn(volume.volume(), node.getId()))
                .findFirst()
                .map(volume -> "node " + Names.of(node)
                        + " has data that may be newer than the backup; use that data with \"volume update "
                        + volume.name() + " --use-node " + Names.of(node)
                        + "\", replace it with \"volume restore\", or join another node");
    }

    /** Each replica has one volume for each templated mount. */
    private Optional<String> findReplicaLimit(VolumeGroup group, Node node) {
        for (Service service : group.services()) {
            ServiceSpec spec = service.getSpec();
            long limit =
                    PublishedPorts.onHost(spec.getEndpoint().getPortsList()).isEmpty()
                            ? spec.getTask().getPlacement().getMaxReplicas()
                            : 1;
            long allowed = limit
                    * VolumeUse.mounts(spec.getTask()).stream()
                            .filter(VolumeUse::isTemplate)
                            .count();
            if (allowed > 0
                    && volumesOn(node.getId()).stream()
                                    .filter(volume -> new VolumeUse(view).isMountedBy(service, volume))
                                    .count()
                            >= allowed) {
                return Optional.of("node " + Names.of(node) + " cannot run another replica of service "
                        + Names.of(service) + "; join another node");
            }
        }
        return Optional.empty();
    }

    private Optional<String> findShortage(VolumeGroup group, Node node, NodeDisk.Report report) {
        long promised = volumesOn(node.getId()).stream()
                .map(PendingVolume::new)
                .filter(other -> !report.downloaded().contains(other.snapshot()))
                .mapToLong(PendingVolume::sizeBytes)
                .sum();
        long required = group.requiredBytes(report.downloaded());
        // The text is stored, so it leaves out the free space, which changes constantly.
        return required == 0 || promised + required <= report.availableBytes()
                ? Optional.empty()
                : Optional.of("node " + Names.of(node) + " has too little free space for "
                        + DecimalSize.print(promised + required) + " of volumes");
    }
}
