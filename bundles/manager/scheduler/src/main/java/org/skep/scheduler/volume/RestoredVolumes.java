package org.skep.scheduler.volume;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
import org.skep.protocol.Task;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.volume.RelocatePolicy;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.rules.volume.VolumeIndexes;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.View;

/** The volumes that a restore brings back for a task's service. */
record RestoredVolumes(Task task, List<Volume> volumes, VolumeUse use) {

    record Copy(Volume volume, VolumeLocation location) {}

    /** Returns the volumes that were restored for the task's service, unless they may start empty. */
    static List<Volume> find(Task task, View view) {
        return view.volumes()
                .by(VolumeIndexes.RESTORED_FOR)
                .get(task.getServiceAnnotations().getName())
                .filter(volume -> !volume.getPendingDelete() && volume.getSpec().getRelocate() != RelocatePolicy.EMPTY)
                .toList();
    }

    /** If a mount's name depends on the node, the task's data may still wait under the name of a former node. */
    Optional<Volume> findHold() {
        return volumes.stream()
                .filter(Volume::hasPendingRestore)
                .min(Comparator.comparing(Names::of))
                .filter(volume -> VolumeUse.mounts(task.getSpec()).stream()
                        .anyMatch(mount -> !VolumeUse.isStable(mount) && !hasData(mount)));
    }

    private boolean hasData(Mount mount) {
        return use.volume(task, mount)
                .filter(volume -> VolumeLocations.isCurrentOn(volume, task.getNodeId()))
                .isPresent();
    }

    /** Returns the restored data that the task would mount on the data's node. */
    List<Copy> copies() {
        return volumes.stream()
                .flatMap(volume -> VolumeLocations.current(volume).stream().map(location -> new Copy(volume, location)))
                .filter(copy -> use.uses(
                        task.toBuilder().setNodeId(copy.location().getNodeId()).build(), copy.volume()))
                .toList();
    }
}
