package org.skep.scheduler.volume;

import java.util.Optional;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
import org.skep.protocol.Task;
import org.skep.rules.volume.VolumeUse;

/**
 * Finds a mount whose name differs from an existing volume only in case. The store cannot hold both volumes, so Skep
 * could neither move nor back up the mount's data. The Control API cannot check templates, which need a task.
 */
record VolumeNameConflicts(VolumeUse use) {

    /** Returns why the task must not start. */
    Optional<String> find(Task task) {
        return VolumeUse.mounts(task.getSpec()).stream()
                .flatMap(mount -> find(task, mount).stream())
                .findFirst();
    }

    private Optional<String> find(Task task, Mount mount) {
        return use.name(task, mount)
                .flatMap(name -> use.view()
                        .volumes()
                        .named(name)
                        .map(Names::of)
                        .filter(existing ->
                                !existing.equals(name) && VolumeUse.isTemplate(mount) && !wasUsed(task, name))
                        .map(existing -> "the volume name " + name + " differs from volume " + existing
                                + " only in case: mount a volume with another name, or remove volume " + existing
                                + ", which deletes its data"));
    }

    /** A service that already has data under the name keeps running. */
    private boolean wasUsed(Task task, String name) {
        return use.view().tasks().inSlot(task.getServiceId(), task.getSlot()).stream()
                .filter(VolumeUse::hasStarted)
                .flatMap(other -> VolumeUse.mounts(other.getSpec()).stream().map(mount -> use.name(other, mount)))
                .anyMatch(Optional.of(name)::equals);
    }
}
