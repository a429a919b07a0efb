package org.skep.store.volume;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.UsedMountSource;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.placement.BindMounts;
import org.skep.protocol.volume.RelocatePolicy;
import org.skep.store.SpecsInUse;
import org.skep.store.TableIndex;
import org.skep.store.Transaction;
import org.skep.store.View;

/**
 * Determines which {@link MountSource sources} a task's node must have. Skep creates a bind directory for a new replica,
 * but not for the replacement of a task that used the directory on another node. Each service records those uses.
 */
public record MountSources(View view) {

    private static final TableIndex<Service> CREATORS = TableIndex.of(service -> service.getUsedSourcesList().stream()
            .filter(UsedMountSource::getMayBeCreated)
            .map(used -> used.getNodeId() + used.getSource()));

    /** Leaves out the sources whose names differ between the tasks of a slot. */
    public List<MountSource> of(Task task) {
        return task.getSpec().getContainer().getMountsList().stream()
                .filter(VolumeUse::isStable)
                .flatMap(mount -> source(task, mount).stream())
                .toList();
    }

    private Optional<MountSource> source(Task task, Mount mount) {
        VolumeUse use = new VolumeUse(view);
        if (mount.getType() == Mount.Type.BIND) {
            return use.name(task, mount)
                    .filter(path -> path.startsWith("/"))
                    .map(path -> new MountSource(
                            path, mount.getBindOptions().getCreatemountpoint(), use.writesData(task, mount)));
        }
        return Optional.of(mount).filter(VolumeUse::isNamed).flatMap(named -> use.boundDirectory(task, mount)
                .map(path -> new MountSource(path, false, use.writesData(task, mount)))
                .or(() -> use.volume(task, mount)
                        // A global service has separate data on the nodes that lack the volume.
                        .filter(volume -> VolumeLocations.hasEngineDriver(volume)
                                && !use.isGlobal(task)
                                && volume.getSpec().getRelocate() != RelocatePolicy.EMPTY
                                && use.classify(task, mount) == MountKind.SHARED)
                        .map(volume -> new MountSource(Names.of(volume), true, !mount.getReadonly()))));
    }

    /** Returns the sources without which the task would be rejected, or would start without its data. */
    public List<MountSource> required(Task task) {
        return of(task).stream()
                .filter(source -> !source.autoCreated() || isProtected(task, source))
                .toList();
    }

    /** Returns whether the task waits for a node that has the source. */
    public boolean isProtected(Task task, MountSource source) {
        return !source.isPath()
                || lastUse(task, source).isPresent()
                        && service(task)
                                .filter(service -> !BindMounts.mayStartEmpty(service.getSpec()))
                                .isPresent();
    }

    /** Returns where the task's slot has last mounted the source. The task of a global service never changes its node. */
    public Optional<UsedMountSource> lastUse(Task task, MountSource source) {
        return uses(task)
                .filter(used -> used.getSource().equals(source.name())
                        && used.getSlotsList().contains(task.getSlot()))
                .findFirst();
    }

    /** Returns whether the source is a path that the task's slot has last mounted on the node. */
    public boolean isLastUsedOn(Task task, MountSource source, String nodeId) {
        return source.isPath()
                && lastUse(task, source)
                        .filter(used -> used.getNodeId().equals(nodeId))
                        .isPresent();
    }

    /** Returns whether a mount, for example that of a backup agent, may have created the path on the node. */
    public boolean mayBeCreatedOn(MountSource source, String nodeId) {
        return view.services()
                .by(CREATORS)
                .get(nodeId + source.name())
                .findAny()
                .isPresent();
    }

    /** Returns whether another replica of the task's service has last mounted the source on the node. */
    public boolean isUsedByReplicaOn(Task task, MountSource source, String nodeId) {
        return uses(task)
                .anyMatch(used -> used.getSource().equals(source.name())
                        && used.getNodeId().equals(nodeId)
                        && used.getSlotsCount() > 0);
    }

    /** Returns the node on which the task's slot has last used a volume that other services write too. */
    public Optional<String> lastNodeOfVolumes(Task task) {
        return volumesWithOtherWriters(task)
                .flatMap(source -> lastUse(task, source).stream())
                .map(UsedMountSource::getNodeId)
                .findFirst();
    }

    /** Such services may have separate data under one name, and a slot must find its own copy without a task history. */
    private Stream<MountSource> volumesWithOtherWriters(Task task) {
        VolumeUse use = new VolumeUse(view);
        return use.ownVolumes(task).stream()
                .filter(volume -> use.isWrittenByOtherService(volume, task))
                .map(volume -> new MountSource(Names.of(volume), false, true));
    }

    public String explainMissing(Task task, MountSource source) {
        return explainMissing(task, source, "");
    }

    /** Says that no suitable node has the source, and names the remedies, the safest first. */
    public String explainMissing(Task task, MountSource source, String firstRemedy) {
        String problem = lastUse(task, source)
                .map(used -> "the task has used " + source + " on node " + used.getHostname()
                        + ", and no other suitable node has its source")
                .orElse("no suitable node has the source of " + source);
        String remedies = !source.isPath()
                ? "create the volume in the engine of a suitable node, and check its driver; to start without the"
                        + " data, run \"volume update " + source.name() + " --relocate empty\""
                : "copy the path to a suitable node"
                        + (source.autoCreated()
                                ? "; "
                                        + BindMounts.startEmptyAdvice(
                                                task.getServiceAnnotations().getName())
                                : "");
        return problem + "; " + firstRemedy + remedies;
    }

    /** Returns the task's service with the record of the task's start; empty if the record does not change. */
    public Optional<Service> withStart(Task task) {
        Optional<Node> node = view.nodes().get(task.getNodeId());
        return service(task).filter(any -> node.isPresent()).flatMap(service -> {
            List<UsedMountSource> next = record(service, task, node.get());
            return next.equals(service.getUsedSourcesList())
                    ? Optional.empty()
                    : Optional.of(service.toBuilder()
                            .clearUsedSources()
                            .addAllUsedSources(next)
                            .build());
        });
    }

    private List<UsedMountSource> record(Service service, Task task, Node node) {
        boolean isGlobal = new VolumeUse(view).isGlobal(task);
        Map<String, MountSource> added = new TreeMap<>();
        Stream.concat(of(task).stream(), volumesWithOtherWriters(task))
                .filter(source -> !source.isSystemPath() && (!isGlobal || source.autoCreated()))
                .forEach(source -> added.put(source.name(), source));
        Set<String> mounted = Set.copyOf(added.keySet());
        Set<String> restorable = SpecsInUse.restorable(service)
                .flatMap(spec -> of(task.toBuilder().setSpec(spec.getTask()).build()).stream())
                .map(MountSource::name)
                .collect(Collectors.toSet());
        List<UsedMountSource> next = new ArrayList<>();
        for (UsedMountSource used : service.getUsedSourcesList()) {
            Set<Long> slots = new TreeSet<>(used.getSlotsList());
            boolean isMounted = mounted.contains(used.getSource());
            if (isMounted && used.getNodeId().equals(node.getId())) {
                slots.add(task.getSlot());
                added.remove(used.getSource());
            } else if (isMounted ? !isGlobal : !restorable.contains(used.getSource())) {
                slots.remove(task.getSlot());
            }
            // A directory that Skep has created stays on the node after its tasks have left.
            boolean isKnown = view.nodes().get(used.getNodeId()).isPresent();
            if (!slots.isEmpty() && (isKnown || !isGlobal)
                    || isKnown && used.getMayBeCreated() && (isMounted || restorable.contains(used.getSource()))) {
                next.add(used.toBuilder().clearSlots().addAllSlots(slots).build());
            }
        }
        added.values()
                .forEach(source -> next.add(UsedMountSource.newBuilder()
                        .setSource(source.name())
                        .setNodeId(node.getId())
                        .setHostname(Names.of(node))
                        .addSlots(task.getSlot())
                        .setMayBeCreated(source.autoCreated())
                        .build()));
        return next;
    }

    /** Gives a service that has a new name or mode the records of the services that the same change has removed. */
    public static void inherit(Transaction tx, List<Service> before, List<Service> after) {
        List<UsedMountSource> left = before.stream()
                .filter(old -> tx.services().get(old.getId()).isEmpty())
                .flatMap(old -> old.getUsedSourcesList().stream())
                .toList();
        for (Service service : left.isEmpty() ? List.<Service>of() : after) {
            Set<String> mounted = service.getSpec().getTask().getContainer().getMountsList().stream()
                    .map(Mount::getSource)
                    .filter(any -> before.stream().noneMatch(old -> old.getId().equals(service.getId())))
                    .collect(Collectors.toSet());
            tx.update(service.toBuilder()
                    .addAllUsedSources(left.stream()
                            .filter(used -> mounted.contains(used.getSource()))
                            .toList())
                    .build());
        }
    }

    private Stream<UsedMountSource> uses(Task task) {
        return service(task).filter(any -> !new VolumeUse(view).isGlobal(task)).stream()
                .flatMap(service -> service.getUsedSourcesList().stream());
    }

    private Optional<Service> service(Task task) {
        return view.services().get(task.getServiceId());
    }
}
