package org.skep.control.server.volume;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.skep.protocol.Names;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.rules.volume.NestedPaths;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.Transaction;
import org.skep.store.View;

/**
 * The records of a host path's parents and subdirectories on the nodes that the path leaves. A command changes only the
 * data that it names, so these records stay, and their tasks wait for their own command.
 */
record NestedRecords(List<Volume> records, Set<String> leftNodeIds) {
    /** @param newNodeId empty for {@code --start-empty} */
    static NestedRecords of(View view, Volume path, Optional<Service> service, String newNodeId) {
        return new NestedRecords(
                new NestedPaths(view).records(path).toList(),
                NestedPaths.singleLocations(path).stream()
                        .filter(location -> service.map(Names::of)
                                .map(location::containsServices)
                                .orElse(true))
                        .map(VolumeLocation::getNodeId)
                        .filter(id -> !id.equals(newNodeId))
                        .collect(Collectors.toSet()));
    }

    void requireNoTasks(View view) {
        VolumeUse use = new VolumeUse(view);
        for (Volume record : records) {
            for (Task task : use.liveTasks(record)) {
                if (VolumeUse.isActive(task)
                        && leftNodeIds.contains(task.getNodeId())
                        && use.neededVolumes(task, task.getNodeId()).contains(record)) {
                    throw VolumeMoveValidator.refused(
                            "task " + TaskNames.of(task) + " uses some of the same files in "
                                    + VolumeLocations.describe(record),
                            "scale its service to 0, and then run \"volume update\" for each of the paths");
                }
            }
        }
    }

    void markUnconfirmed(Transaction tx) {
        for (Volume record : records) {
            Volume changed = record;
            for (VolumeLocation location : NestedPaths.singleLocations(record)) {
                if (leftNodeIds.contains(location.getNodeId())) {
                    changed = VolumeLocations.with(
                            changed, location.toBuilder().setUnconfirmed(true).build());
                }
            }
            if (!changed.equals(record)) {
                tx.update(changed);
            }
        }
    }
}
