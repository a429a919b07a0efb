package org.skep.scheduler.volume;

import java.util.Optional;
import java.util.stream.Collectors;
import org.skep.protocol.Task;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.rules.volume.MountKind;
import org.skep.rules.volume.Source;
import org.skep.rules.volume.Sources;
import org.skep.store.View;

/** The warnings of a task whose node lacks data that the task has used before. */
final class StartWarnings {
    private StartWarnings() {}

    /** Returns an empty text if there is no warning. */
    static String of(Task task, View view) {
        return new Sources(view)
                .of(task).stream()
                        .filter(source -> source.kind() == MountKind.ON_NODE)
                        .flatMap(source -> warning(source, task).stream())
                        .distinct()
                        .collect(Collectors.joining("; "));
    }

    private static Optional<String> warning(Source source, Task task) {
        Volume volume = source.volume();
        String name = VolumeLocations.describe(volume);
        String without = "started without the data of " + name + ", which ";
        Optional<VolumeLocation> here = VolumeLocations.find(volume, task.getNodeId());
        if (VolumeLocations.inUseOn(volume, task.getNodeId()).isEmpty()) {
            return dataLeftBehind(source, task)
                    .map(location -> without + "is on node " + VolumeLocations.nodeName(location))
                    .or(() -> here.filter(
                                    location -> location.getData().getMarker().hasOutdatedAt())
                            .map(location -> "started on outdated data of " + name));
        }
        // With the other policies, the node rejects the task.
        if (source.mayStartEmpty() && here.filter(VolumeLocations::isUnusable).isPresent()) {
            return here.map(location -> without
                    + (location.getData().getExists() ? "has left node " : "was deleted on node ")
                    + VolumeLocations.nodeName(location));
        }
        return volume.getRestored() || volume.getUndecided()
                ? Optional.of(
                        "the swarm was restored or forced to a new cluster, and another node may have newer data of "
                                + name)
                : Optional.empty();
    }

    private static Optional<VolumeLocation> dataLeftBehind(Source source, Task task) {
        Volume volume = source.volume();
        return VolumeLocations.records(volume).stream()
                .filter(record -> source.mayStartEmpty() || record.containsServices(Sources.serviceName(task)))
                .findFirst()
                .or(() -> VolumeLocations.inState(volume, VolumeLocation.State.OUTDATED).stream()
                        .filter(location -> !location.getNodeId().equals(task.getNodeId()))
                        .reduce((older, newer) -> newer));
    }
}
