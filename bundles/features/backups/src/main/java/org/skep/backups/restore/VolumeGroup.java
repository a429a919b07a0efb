package org.skep.backups.restore;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.backups.coverage.DataInventory;
import org.skep.protocol.Node;
import org.skep.protocol.Service;
import org.skep.protocol.TaskSpec;
import org.skep.rules.Constraint;
import org.skep.rules.SpecsInUse;
import org.skep.rules.placement.Platforms;
import org.skep.store.View;

/** Volumes that must be restored on one node, because they were on one host and a service mounts them together. */
public record VolumeGroup(List<PendingVolume> volumes, Set<Service> services) {

    public static List<VolumeGroup> of(List<PendingVolume> pending, View view) {
        List<VolumeGroup> groups = new ArrayList<>();
        for (PendingVolume volume : pending) {
            VolumeGroup single =
                    new VolumeGroup(List.of(volume), Set.copyOf(new DataInventory(view).servicesOf(volume.volume())));
            List<VolumeGroup> related =
                    groups.stream().filter(single::belongsWith).toList();
            groups.removeAll(related);
            groups.add(related.stream().reduce(single, VolumeGroup::merge));
        }
        // Small groups fit more easily into the space that remains.
        groups.sort(Comparator.comparingLong((VolumeGroup group) -> group.requiredBytes(List.of()))
                .reversed());
        return groups;
    }

    private boolean belongsWith(VolumeGroup other) {
        return formerHostname().equals(other.formerHostname()) && !Collections.disjoint(services, other.services);
    }

    private VolumeGroup merge(VolumeGroup other) {
        return new VolumeGroup(
                Stream.concat(other.volumes.stream(), volumes.stream()).toList(),
                Stream.concat(services.stream(), other.services.stream()).collect(Collectors.toSet()));
    }

    String formerHostname() {
        return volumes.get(0).volume().getPendingRestore().getFormerHostname();
    }

    long requiredBytes(List<String> downloaded) {
        return volumes.stream()
                .filter(volume -> !downloaded.contains(volume.snapshot()))
                .mapToLong(PendingVolume::sizeBytes)
                .sum();
    }

    Stream<TaskSpec> tasks() {
        return services.stream().map(service -> SpecsInUse.effective(service).getTask());
    }

    private List<String> constraints() {
        return tasks().flatMap(task -> task.getPlacement().getConstraintsList().stream())
                .distinct()
                .sorted()
                .toList();
    }

    /** Explains why the group allows none of the nodes. */
    String explainRejection(List<Node> nodes) {
        return volumes.stream()
                .filter(volume -> !nodes.isEmpty() && nodes.stream().noneMatch(volume::hasNameOf))
                .findFirst()
                .map(PendingVolume::explainName)
                .orElse(
                        constraints().isEmpty()
                                ? "no active node can run the services; join a node"
                                : "no active node meets the constraints " + String.join(", ", constraints())
                                        + "; join or label a node");
    }

    boolean allows(Node node) {
        return Constraint.allMet(Constraint.parseAll(constraints()), node)
                && volumes.stream().allMatch(volume -> volume.hasNameOf(node))
                && (!node.getDescription().hasPlatform()
                        || tasks().allMatch(task ->
                                Platforms.allows(task.getPlacement().getPlatformsList(), node)));
    }
}
