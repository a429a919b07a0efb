package org.skep.rules.volume;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import org.skep.protocol.HostPaths;
import org.skep.protocol.Mount;
import org.skep.protocol.Node;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.volume.Slots;
import org.skep.protocol.volume.SourceDirectory;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.store.Transaction;

/** Records the node of a task in the task's sources: at the assignment, and again when the task has started. */
public record SourceRecords(Transaction tx) {
    /** @param missingPaths the host paths that the task's start will create */
    public void assign(Task task, Set<String> missingPaths) {
        change(task, (source, node) -> {
            Volume volume = source.volume();
            boolean isCurrent = VolumeLocations.isCurrentOn(volume, node.getId());
            VolumeLocation.Builder location = location(volume, node);
            location.setCreated(location.getCreated() || missingPaths.contains(source.name()));
            // A task that starts without the data does not take other services with it before the task runs.
            boolean binds =
                    isMember(task, source) && !(source.kind() == MountKind.ON_NODE && leavesRecord(source, node));
            Volume changed = binds ? bind(task, source, location, false) : volume;
            if (missingPaths.contains(source.name())
                    && VolumeLocations.records(volume).stream()
                            .allMatch(record -> record.getNodeId().equals(node.getId()))) {
                changed = changed.toBuilder().clearNestedVolumes().build();
            }
            return isCurrent
                    ? VolumeLocations.with(changed, location.build())
                    : withoutAssignment(changed, node.getId()).toBuilder()
                            .addAssignments(location)
                            .build();
        });
    }

    /** Takes back the assignments of a task that has ended without a start, unless other tasks rely on them. */
    public void release(Task task) {
        change(task, (source, node) -> {
            Volume changed = withoutAssignment(source.volume(), node.getId());
            if (changed.equals(source.volume())
                    || new VolumeUse(tx)
                            .tasks(changed).stream()
                                    .anyMatch(other -> other.getNodeId().equals(node.getId())
                                            && !other.getId().equals(task.getId())
                                            && VolumeUse.isLive(other))) {
                return source.volume();
            }
            return changed.getLocationsCount() + changed.getAssignmentsCount() > 0
                    ? changed
                    : changed.toBuilder().clearSingleNode().build();
        });
    }

    /** Records a task that has started. */
    public void start(Task task) {
        change(task, (source, node) -> start(task, source, node, false));
        ImageVolumeRecords.update(tx, task);
    }

    /** Like {@link #start}, for a task that may have started before its source had a record. */
    public void adopt(Task task) {
        change(task, (source, node) -> start(task, source, node, isSpread(task, source)));
        ImageVolumeRecords.update(tx, task);
    }

    private Volume start(Task task, Source source, Node node, boolean isSpread) {
        Volume volume = source.volume();
        boolean isWanted =
                tx.tasks().get(task.getId()).filter(VolumeUse::isActive).isPresent();
        boolean isExpected = VolumeLocations.inUseOn(volume, node.getId()).isPresent();
        if (!isWanted
                && !isExpected
                && source.kind() == MountKind.ON_NODE
                && volume.getLocationsCount() + volume.getAssignmentsCount() > 0) {
            // A command has changed the record since the task was given up.
            return VolumeLocations.find(volume, node.getId()).isPresent()
                            || volume.getMove().getFromNodeId().equals(node.getId())
                    ? volume
                    : VolumeLocations.with(volume, node, VolumeLocation.State.OUTDATED);
        }
        if (isWanted && source.kind() == MountKind.NO_DATA && NestedPaths.isWritten(volume)) {
            volume = withRole(task, source).build();
        }
        VolumeLocation.Builder location = location(volume, node);
        Optional.ofNullable(
                        task.getStatus().getDirectoriesMap().get(source.mount().getTarget()))
                // A task that may start on an unmounted disk must not end the protection of other services.
                .filter(any -> !location.hasDirectory()
                        || isWanted && !(source.mayStartEmpty() && isProtected(source.volume())))
                .ifPresent(location::setDirectory);
        if (task.getStatus().getState() == TaskState.RUNNING && !location.hasDirectory()) {
            location.setDirectory(SourceDirectory.getDefaultInstance());
        }
        if (isMember(task, source) && (isWanted || !VolumeLocations.isCurrentOn(volume, node.getId()))) {
            boolean leaves = source.kind() == MountKind.ON_NODE && leavesRecord(source, node);
            if (!leaves || isWanted && isAbandoned(task, volume)) {
                Volume left = leaves ? VolumeLocations.withoutCurrent(volume) : volume;
                volume = bind(
                        task,
                        new Source(source.mount(), left, source.kind(), source.mayStartEmpty()),
                        location,
                        isSpread);
                volume = isWanted
                        ? withoutOtherClaims(volume, task, source.kind() == MountKind.ON_NODE && !isSpread)
                        : volume;
            } else if (isWanted) {
                // The record stays for the other services, and must not bring this service back in an update.
                volume = withoutOtherClaims(volume, task, /* leavesAll= */ true);
            }
        }
        return VolumeLocations.with(withoutAssignment(volume, node.getId()), location.build());
    }

    private boolean isProtected(Volume volume) {
        return new VolumeUse(tx)
                .users(volume)
                .anyMatch(user -> new Sources(tx)
                        .find(user.task(), user.mount())
                        .filter(source -> !source.mayStartEmpty())
                        .isPresent());
    }

    /** Returns whether replicas of the task's service use the source on another node. */
    private boolean isSpread(Task task, Source source) {
        VolumeUse use = new VolumeUse(tx);
        return source.kind() == MountKind.ON_NODE
                && !use.isSingleSlot(task, source.mount())
                && tx.tasks().ofService(task.getServiceId()).stream()
                        .anyMatch(other -> !other.getNodeId().equals(task.getNodeId())
                                && VolumeUse.isActive(other)
                                && VolumeUse.isLive(other)
                                && use.uses(other, source.volume()));
    }

    private boolean isMember(Task task, Source source) {
        return source.kind().isLocal() && !new Sources(tx).isGlobal(task);
    }

    /** Returns whether the policy {@code empty} lets the task run on another node than the recorded node. */
    private static boolean leavesRecord(Source source, Node node) {
        List<VolumeLocation> records = VolumeLocations.records(source.volume());
        return source.mayStartEmpty()
                && !records.isEmpty()
                && records.stream().noneMatch(record -> record.getNodeId().equals(node.getId()));
    }

    /** Returns whether no other service requires the recorded data, or uses that data now. */
    private boolean isAbandoned(Task task, Volume volume) {
        VolumeUse use = new VolumeUse(tx);
        Sources sources = new Sources(tx);
        return use.users(volume).noneMatch(sources::isRequired)
                && use.liveTasks(volume).stream()
                        .noneMatch(other -> VolumeUse.isActive(other)
                                && !sources.isGlobal(other)
                                && !other.getServiceId().equals(task.getServiceId())
                                && !other.getNodeId().equals(task.getNodeId()));
    }

    /** An outdated copy keeps only the fact that Skep has created the path. */
    private static VolumeLocation.Builder location(Volume volume, Node node) {
        return VolumeLocations.inUseOn(volume, node.getId())
                .map(VolumeLocation::toBuilder)
                .orElseGet(() -> VolumeLocations.on(node, VolumeLocation.newBuilder())
                        .setPerNode(true)
                        .setCreated(VolumeLocations.find(volume, node.getId())
                                .filter(VolumeLocation::getCreated)
                                .isPresent()));
    }

    /** Adds the task's service to the location, and returns the volume without the changed location. */
    private static Volume bind(Task task, Source source, VolumeLocation.Builder location, boolean isSpread) {
        String service = Sources.serviceName(task);
        boolean isSeparate = isSpread || source.kind() == MountKind.PER_NODE || Sources.hasSlots(task, source.volume());
        Set<Long> slots = new TreeSet<>(location.getServicesOrDefault(service, Slots.getDefaultInstance())
                .getNumbersList());
        if (isSeparate) {
            slots.add(task.getSlot());
        }
        location.setPerNode(false)
                .putServices(service, Slots.newBuilder().addAllNumbers(slots).build());
        Volume volume = source.volume();
        return withRole(task, source)
                .setSingleNode(volume.getSingleNode() || !isSeparate)
                .clearStartsEmpty()
                .addAllStartsEmpty(volume.getStartsEmptyList().stream()
                        .filter(name -> !name.equals(service))
                        .toList())
                .build();
    }

    private static Volume.Builder withRole(Task task, Source source) {
        Volume.Builder changed = source.volume().toBuilder();
        if (source.isPath()) {
            String service = Sources.serviceName(task);
            Set<String> passive = new TreeSet<>(changed.getHostPath().getPassiveServicesList());
            passive.remove(service);
            if (source.mayStartEmpty() || source.mount().getReadonly() && !writesElsewhere(task, source.mount())) {
                passive.add(service);
            }
            changed.getHostPathBuilder().clearPassiveServices().addAllPassiveServices(passive);
        }
        return changed;
    }

    private static boolean writesElsewhere(Task task, Mount mount) {
        return task.getSpec().getContainer().getMountsList().stream()
                .anyMatch(other -> !other.getReadonly()
                        && HostPaths.normalize(other.getSource()).equals(HostPaths.normalize(mount.getSource())));
    }

    /** Removes the task's slot from the other nodes, or the whole service if all its tasks use one node. */
    private static Volume withoutOtherClaims(Volume volume, Task task, boolean leavesAll) {
        String service = Sources.serviceName(task);
        Volume.Builder changed = volume.toBuilder();
        for (VolumeLocation.Builder other : changed.getLocationsBuilderList()) {
            List<Long> slots = new ArrayList<>(other.getServicesOrDefault(service, Slots.getDefaultInstance())
                    .getNumbersList());
            slots.remove(task.getSlot());
            if (slots.isEmpty() || leavesAll) {
                other.removeServices(service);
            } else {
                other.putServices(
                        service, Slots.newBuilder().addAllNumbers(slots).build());
            }
        }
        return changed.build();
    }

    private static Volume withoutAssignment(Volume volume, String nodeId) {
        return volume.toBuilder()
                .clearAssignments()
                .addAllAssignments(volume.getAssignmentsList().stream()
                        .filter(location -> !location.getNodeId().equals(nodeId))
                        .toList())
                .build();
    }

    /** A reader that does not run beside the writer has an empty volume, which must not count as data in backups. */
    private boolean readsEmptyCopy(Task task, Source source) {
        Volume volume = source.volume();
        return !source.isPath()
                && source.mount().getReadonly()
                && VolumeLocations.inUseOn(volume, task.getNodeId()).isEmpty()
                && new VolumeUse(tx)
                        .users(volume)
                        .anyMatch(user -> !user.mount().getReadonly()
                                && !user.task().getServiceId().equals(task.getServiceId()))
                && (source.kind() != MountKind.ON_NODE
                        || !VolumeLocations.records(volume).isEmpty()
                        || new SourceGroup(tx).isDivided(volume));
    }

    /** Reads each source again, because a task can mount one source twice. */
    private void change(Task task, BiFunction<Source, Node, Volume> change) {
        Optional<Node> node = tx.nodes().get(task.getNodeId());
        for (Mount mount : task.getSpec().getContainer().getMountsList()) {
            new Sources(tx)
                    .find(task, mount)
                    .filter(source -> source.isRecorded() && node.isPresent() && !readsEmptyCopy(task, source))
                    .ifPresent(source -> {
                        Volume changed = change.apply(source, node.orElseThrow());
                        if (!changed.equals(source.volume())) {
                            store(tx, changed);
                        }
                    });
        }
    }

    /** Creates or replaces a record, whatever its stored version is. */
    public static void store(Transaction tx, Volume record) {
        tx.volumes()
                .get(record.getId())
                .ifPresentOrElse(
                        stored -> tx.update(
                                record.toBuilder().setMeta(stored.getMeta()).build()),
                        () -> tx.create(record.toBuilder().clearMeta().build()));
    }
}
