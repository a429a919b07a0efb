package org.skep.rules.volume;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.volume.RelocatePolicy;
import org.skep.protocol.volume.VolumeData;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.protocol.volume.VolumeMove;

/** Describes the data of a volume for lists. */
public record VolumeSummary(Volume volume) {
    /** Returns the names of the nodes with current data. */
    public List<String> nodes() {
        return VolumeLocations.current(volume).stream()
                .map(VolumeLocations::nodeName)
                .sorted()
                .toList();
    }

    /** Returns the disk usage of the current data; empty if it has not been measured. */
    public Optional<Long> sizeBytes() {
        return VolumeLocations.current(volume).stream()
                .map(VolumeLocation::getData)
                .filter(VolumeData::hasSizeBytes)
                .map(VolumeData::getSizeBytes)
                .reduce(Long::sum);
    }

    /** Returns what needs attention; empty if nothing does. */
    public String status() {
        if (VolumeLocations.isMoving(volume)) {
            return "moving";
        }
        if (volume.hasLock()) {
            return volume.getLock().getOperation() + " in progress";
        }
        if (volume.getUndecided()) {
            return "choose the data with --use-node";
        }
        if (volume.getMove().getDrain() && volume.getMove().getPhase() == VolumeMove.Phase.FAILED) {
            return "move failed";
        }
        return Stream.of(
                        describe(
                                "data missing on ",
                                location -> location.getState() == VolumeLocation.State.CURRENT
                                        && VolumeLocations.isUnusable(location)),
                        describe("outdated data on ", location -> location.getState() != VolumeLocation.State.CURRENT))
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining("; "));
    }

    private String describe(String prefix, Predicate<VolumeLocation> filter) {
        List<String> names = volume.getLocationsList().stream()
                .filter(filter)
                .map(VolumeLocations::nodeName)
                .sorted()
                .toList();
        return names.isEmpty() ? "" : prefix + String.join(", ", names);
    }

    /** Returns the policy as users spell it; empty for a volume without one. */
    public String relocate() {
        RelocatePolicy policy = volume.getSpec().getRelocate();
        return policy == RelocatePolicy.RELOCATE_POLICY_UNSPECIFIED
                ? ""
                : policy.name().toLowerCase(Locale.ROOT);
    }
}
