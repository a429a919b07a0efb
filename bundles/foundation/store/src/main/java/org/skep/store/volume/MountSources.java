package org.skep.store.volume;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.UsedMountSource;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.placement.BindMounts;
import org.skep.protocol.volume.RelocatePolicy;
import org.skep.store.View;

/**
 * Determines which {@link MountSource sources} a task's node must have. Skep creates a bind directory for a new replica,
 * but not for the replacement of a task that used the directory on another node. {@link MountRecords} stores those uses.
 */
public record MountSources(View view) {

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
        return !source.isPath() || lastUse(task, source).isPresent() && !mayStartEmpty(task);
    }

    public boolean mayStartEmpty(Task task) {
        return service(task)
                .map(Service::getSpec)
                .map(BindMounts::mayStartEmpty)
                .orElse(true);
    }

    /** Returns where the task's slot has last mounted the source. The task of a global service never changes its node. */
    public Optional<UsedMountSource> lastUse(Task task, MountSource source) {
        return uses(task)
                .filter(used -> used.getSource().equals(source.name())
                        && used.getSlotsList().contains(task.getSlot()))
                .filter(used -> !isJob(task) || !hasMovedAway(source, used))
                .findFirst();
    }

    /** A job works on the data of a service, such as a database, so its record ends when that service moves. */
    private boolean hasMovedAway(MountSource source, UsedMountSource used) {
        return view.nodes().get(used.getNodeId()).stream()
                .flatMap(node -> new NodePaths(view, node).writers(source).stream())
                .anyMatch(NodePaths.Writer::hasMoved);
    }

    public boolean isJob(Task task) {
        return service(task)
                .filter(service -> service.getSpec().hasReplicatedJob())
                .isPresent();
    }

    /** Returns whether the source is a path that the task's slot has last mounted on the node. */
    public boolean isLastUsedOn(Task task, MountSource source, String nodeId) {
        return source.isPath()
                && lastUse(task, source)
                        .filter(used -> used.getNodeId().equals(nodeId))
                        .isPresent();
    }

    /** Returns whether another replica of the task's service has last mounted the source on the node. */
    public boolean isUsedByReplicaOn(Task task, MountSource source, String nodeId) {
        return uses(task)
                .anyMatch(used -> used.getSource().equals(source.name())
                        && used.getNodeId().equals(nodeId));
    }

    /** Returns the node on which the task's slot has last used a volume that other services write too. */
    public Optional<String> lastNodeOfVolumes(Task task) {
        return volumesWithOtherWriters(task)
                .flatMap(source -> lastUse(task, source).stream())
                .map(this::currentNodeId)
                .findFirst();
    }

    /** A host that has joined again has a new node, which must still report the source. */
    public String currentNodeId(UsedMountSource used) {
        return view.nodes()
                .get(used.getNodeId())
                .filter(node -> node.getStatus().getState() != NodeStatus.State.DOWN)
                .or(() -> view.nodes().all().stream()
                        .filter(node -> Names.of(node).equals(used.getHostname())
                                && node.getStatus().getState() == NodeStatus.State.READY)
                        .findFirst())
                .map(Node::getId)
                .orElse(used.getNodeId());
    }

    /** Such services may have separate data under one name, and a slot must find its own copy without a task history. */
    Stream<MountSource> volumesWithOtherWriters(Task task) {
        VolumeUse use = new VolumeUse(view);
        return use.ownVolumes(task).stream()
                .filter(volume -> use.isWrittenByOtherService(volume, task))
                .map(volume -> new MountSource(Names.of(volume), false, true));
    }

    private Stream<UsedMountSource> uses(Task task) {
        return service(task).filter(any -> !new VolumeUse(view).isGlobal(task)).stream()
                .flatMap(service -> service.getUsedSourcesList().stream());
    }

    private Optional<Service> service(Task task) {
        return view.services().get(task.getServiceId());
    }
}
