package org.skep.rules.volume;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.store.View;

/** Finds the volumes whose snapshots should be from one moment. */
public record BackupGroups(View view) {
    /** Returns the volume first, and then the volumes on its node that have the same mode and are connected by tasks. */
    public List<Volume> of(Volume volume) {
        Map<String, Volume> found = new LinkedHashMap<>(Map.of(volume.getId(), volume));
        Deque<Volume> unvisited = new ArrayDeque<>(List.of(volume));
        VolumeUse use = new VolumeUse(view);
        Optional<String> node = onlyNode(volume);
        while (node.isPresent() && !unvisited.isEmpty()) {
            Volume member = unvisited.remove();
            Stream.concat(use.users(member).map(VolumeUse.User::task), use.liveTasks(member).stream())
                    .flatMap(task -> use.volumes(task).stream())
                    .filter(other -> onlyNode(other).equals(node) && found.putIfAbsent(other.getId(), other) == null)
                    .forEach(unvisited::add);
        }
        return found.values().stream()
                .filter(other -> other.getSpec().getBackup().getMode()
                        == volume.getSpec().getBackup().getMode())
                .toList();
    }

    private static Optional<String> onlyNode(Volume volume) {
        List<VolumeLocation> current = VolumeLocations.current(volume);
        return current.size() == 1 && VolumeLocations.isTracked(volume) && !volume.hasPendingRestore()
                ? Optional.of(current.get(0).getNodeId())
                : Optional.empty();
    }
}
