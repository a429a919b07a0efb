package org.skep.store.volume;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.UsedMountSource;
import org.skep.protocol.placement.BindMounts;
import org.skep.protocol.placement.Constraint;
import org.skep.store.SpecsInUse;
import org.skep.store.Transaction;
import org.skep.store.View;

/**
 * Records the {@link MountSource sources} of started tasks. A service has the node on which each slot has last used a
 * source. A node has its {@link NodePaths}.
 */
public record MountRecords(View view) {
    public boolean isRecorded(Task task) {
        return changedService(task).isEmpty() && changedNode(task).isEmpty();
    }

    public static void record(Transaction tx, Task task) {
        // The node's record depends on the service's previous record.
        new MountRecords(tx).changedNode(task).ifPresent(tx::update);
        new MountRecords(tx).changedService(task).ifPresent(tx::update);
    }

    /** Gives a service that has a new name or mode the records of the services that the same change has removed. */
    public static void inherit(Transaction tx, List<Service> before, List<Service> after) {
        List<UsedMountSource> left = before.stream()
                .filter(old -> tx.services().get(old.getId()).isEmpty())
                .flatMap(old -> old.getUsedSourcesList().stream())
                .toList();
        for (Service service : left.isEmpty() ? List.<Service>of() : after) {
            Set<String> mounted = service.getSpec().getTask().getContainer().getMountsList().stream()
                    .map(mount -> MountSource.normalize(mount.getSource()))
                    .filter(any -> before.stream().noneMatch(old -> old.getId().equals(service.getId())))
                    .collect(Collectors.toSet());
            tx.update(service.toBuilder()
                    .addAllUsedSources(left.stream()
                            .filter(used -> mounted.contains(used.getSource()))
                            .toList())
                    .build());
        }
    }

    /** Warns about each directory that a task leaves because the service's new constraints exclude its node. */
    public Stream<String> leavingWarnings(ServiceSpec before, Service after) {
        Set<String> written = after.getSpec().getTask().getContainer().getMountsList().stream()
                .filter(BindMounts::holdsData)
                .map(mount -> MountSource.normalize(mount.getSource()))
                .collect(Collectors.toSet());
        return after.getUsedSourcesList().stream()
                .filter(used -> written.contains(used.getSource())
                        && view.nodes()
                                .get(used.getNodeId())
                                .filter(node ->
                                        meetsConstraints(node, before) && !meetsConstraints(node, after.getSpec()))
                                .isPresent())
                .map(used -> "service " + Names.of(after) + " leaves the data of bind mount " + used.getSource()
                        + " on node " + used.getHostname()
                        + ", and uses any directory that its new node has, or waits for a directory;"
                        + " to keep the data, scale the service to 0 and copy the directory first");
    }

    private static boolean meetsConstraints(Node node, ServiceSpec spec) {
        return Constraint.allMet(
                Constraint.parseAll(spec.getTask().getPlacement().getConstraintsList()), node);
    }

    private Optional<Node> changedNode(Task task) {
        List<MountSource> sources = new MountSources(view)
                .of(task).stream()
                        .filter(source -> source.isPath() && !source.isSystemPath())
                        .toList();
        return view.nodes()
                .get(task.getNodeId())
                .filter(any -> !sources.isEmpty())
                .flatMap(node -> Optional.of(new NodePaths(view, node)
                                .withStart(
                                        task,
                                        sources,
                                        source -> !new VolumeUse(view).isGlobal(task)
                                                && !new MountSources(view).isLastUsedOn(task, source, node.getId())))
                        .filter(next -> !next.equals(node)));
    }

    /** The task of a global service never changes its node, and needs no record. */
    private Optional<Service> changedService(Task task) {
        Optional<Node> node = view.nodes().get(task.getNodeId());
        return view.services()
                .get(task.getServiceId())
                .filter(any -> node.isPresent() && !new VolumeUse(view).isGlobal(task))
                .flatMap(service -> Optional.of(withStart(service, task, node.get()))
                        .filter(next -> !next.equals(service.getUsedSourcesList()))
                        .map(next -> service.toBuilder()
                                .clearUsedSources()
                                .addAllUsedSources(next)
                                .build()));
    }

    private List<UsedMountSource> withStart(Service service, Task task, Node node) {
        MountSources sources = new MountSources(view);
        Set<String> mounted = Stream.concat(sources.of(task).stream(), sources.volumesWithOtherWriters(task))
                .filter(source -> !source.isSystemPath())
                .map(MountSource::name)
                .collect(Collectors.toSet());
        Set<String> restorable = SpecsInUse.restorable(service)
                .flatMap(spec ->
                        sources.of(task.toBuilder().setSpec(spec.getTask()).build()).stream())
                .map(MountSource::name)
                .collect(Collectors.toSet());
        Set<String> added = new TreeSet<>(mounted);
        List<UsedMountSource> next = new ArrayList<>();
        for (UsedMountSource used : service.getUsedSourcesList()) {
            Set<Long> slots = new TreeSet<>(used.getSlotsList());
            boolean isMounted = mounted.contains(used.getSource());
            if (isMounted && used.getNodeId().equals(node.getId())) {
                slots.add(task.getSlot());
                added.remove(used.getSource());
            } else if (isMounted || !restorable.contains(used.getSource())) {
                slots.remove(task.getSlot());
            }
            if (!slots.isEmpty()) {
                next.add(used.toBuilder().clearSlots().addAllSlots(slots).build());
            }
        }
        added.forEach(source -> next.add(UsedMountSource.newBuilder()
                .setSource(source)
                .setNodeId(node.getId())
                .setHostname(Names.of(node))
                .addSlots(task.getSlot())
                .build()));
        return next;
    }
}
