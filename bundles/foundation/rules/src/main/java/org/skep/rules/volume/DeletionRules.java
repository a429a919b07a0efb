package org.skep.rules.volume;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.volume.SnapshotHold;
import org.skep.protocol.volume.SnapshotRetention;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.protocol.volume.VolumeData;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.protocol.volume.VolumeMarker;
import org.skep.protocol.volume.VolumeSnapshot;

/**
 * The first rule for data: Skep deletes or overwrites data only when a command names that data. Every operation that
 * would destroy a copy of a volume or a snapshot as a side effect is decided here.
 */
public final class DeletionRules {

    /** The name of the series of snapshots without a series tag. */
    public static final String NO_SERIES = "none";

    private DeletionRules() {}

    /** Returns whether a move has left the copy, and Skep deletes the copy once the current data is reachable. */
    public static boolean isDisposable(VolumeLocation copy) {
        return copy.getState() == VolumeLocation.State.INCOMPLETE
                || copy.getState() == VolumeLocation.State.MOVED
                        && !copy.getData().getExternal();
    }

    /**
     * Returns whether a move may overwrite the data on its destination. An engine volume that an earlier move has kept
     * is overwritten only if a user chose that node, and the report shows that nothing has changed the data since.
     *
     * @param found the destination's report, with the modification time
     */
    public static boolean moveMayOverwrite(Volume volume, String nodeId, VolumeData found) {
        return VolumeLocations.find(volume, nodeId)
                .filter(VolumeLocations::isLeftover)
                .filter(copy -> copy.getState() == VolumeLocation.State.INCOMPLETE
                        || !found.getExternal()
                        || !volume.getMove().getDrain() && isKnownUnchanged(found))
                .isPresent();
    }

    /** A copy without a marker counts as changed, because a user may have recreated the volume with other data. */
    private static boolean isKnownUnchanged(VolumeData copy) {
        VolumeMarker marker = copy.getMarker();
        return copy.hasModifiedAt()
                && marker.hasOutdatedAt()
                && !Times.instant(copy.getModifiedAt()).isAfter(Times.instant(marker.getOutdatedAt()));
    }

    /** Returns whether a restore to the node would replace data that is not the volume's current data. */
    public static boolean restoreReplacesOtherData(Volume volume, String nodeId, VolumeData found) {
        return found.getHasContent() && !VolumeLocations.isCurrentOn(volume, nodeId);
    }

    /**
     * Returns the requested settings, with a retention that keeps at least the snapshots that the stored settings keep.
     * A schedule without rules keeps all snapshots.
     */
    public static VolumeBackupPolicy keepingRetention(VolumeBackupPolicy stored, VolumeBackupPolicy requested) {
        if (keepsAll(requested)) {
            return requested;
        }
        if (keepsAll(stored)) {
            boolean scheduled =
                    !stored.getSchedule().isEmpty() && stored.getTarget().equals(requested.getTarget());
            return scheduled ? requested.toBuilder().clearKeep().build() : requested;
        }
        SnapshotRetention one = stored.getKeep();
        SnapshotRetention other = requested.getKeep();
        return requested.toBuilder()
                .setKeep(SnapshotRetention.newBuilder()
                        .setLast(Math.max(one.getLast(), other.getLast()))
                        .setHourly(Math.max(one.getHourly(), other.getHourly()))
                        .setDaily(Math.max(one.getDaily(), other.getDaily()))
                        .setWeekly(Math.max(one.getWeekly(), other.getWeekly()))
                        .setMonthly(Math.max(one.getMonthly(), other.getMonthly()))
                        .setYearly(Math.max(one.getYearly(), other.getYearly())))
                .build();
    }

    /** Returns whether the later rules may delete a snapshot sooner. Another schedule changes the meaning of a count. */
    public static boolean shortens(VolumeBackupPolicy earlier, VolumeBackupPolicy later) {
        return !keepsAll(later)
                && (keepsAll(earlier)
                        || !keepingRetention(earlier, later).equals(later)
                        || !later.getSchedule().isEmpty()
                                && !later.getSchedule().equals(earlier.getSchedule()));
    }

    public static boolean isHeld(VolumeSnapshot snapshot, List<SnapshotHold> holds) {
        Instant time = Times.instant(snapshot.getTime());
        return holds.stream()
                .anyMatch(hold -> !time.isBefore(Times.instant(hold.getStart()))
                        && (!hold.hasEnd() || time.isBefore(Times.instant(hold.getEnd()))));
    }

    public static boolean keepsAll(VolumeBackupPolicy policy) {
        return policy.getKeep().equals(SnapshotRetention.getDefaultInstance());
    }

    /**
     * Selects the snapshot that replaces a volume's data. The newest snapshot is the default only if all snapshots are
     * of the same data, because it could otherwise be of a replacement that started empty.
     *
     * @param snapshots oldest first
     * @param prefix the start of a snapshot ID; empty for the default
     */
    public static VolumeSnapshot selectSnapshot(Volume volume, List<VolumeSnapshot> snapshots, String prefix) {
        if (!prefix.isEmpty() || snapshots.isEmpty()) {
            return findSnapshot(snapshots, prefix);
        }
        Map<String, VolumeSnapshot> newestBySeries = new LinkedHashMap<>();
        snapshots.forEach(snapshot -> newestBySeries.put(series(snapshot), snapshot));
        VolumeSnapshot untagged = newestBySeries.get(NO_SERIES);
        boolean continuesUntagged = untagged != null && newestBySeries.size() == 2 && hasSameData(volume, untagged);
        if (newestBySeries.size() > 1 && !continuesUntagged) {
            throw SkepException.user(
                    "AMBIGUOUS",
                    "the repository has snapshots of different data; the newest of each series are "
                            + newestBySeries.values().stream()
                                    .map(snapshot -> shortId(snapshot.getId()) + " ("
                                            + Times.instant(snapshot.getTime()).truncatedTo(ChronoUnit.SECONDS) + ")")
                                    .collect(Collectors.joining(", ")),
                    "choose a snapshot with --snapshot");
        }
        return snapshots.getLast();
    }

    /** Returns whether the volume existed at the time of the snapshot, and records no replaced data. */
    private static boolean hasSameData(Volume volume, VolumeSnapshot snapshot) {
        return Times.instant(volume.getMeta().getCreatedAt()).isBefore(Times.instant(snapshot.getTime()))
                && VolumeLocations.inState(volume, VolumeLocation.State.OUTDATED)
                        .isEmpty();
    }

    /** Returns the only snapshot whose ID starts with the prefix. */
    public static VolumeSnapshot findSnapshot(List<VolumeSnapshot> snapshots, String prefix) {
        List<VolumeSnapshot> matches = snapshots.stream()
                .filter(snapshot -> !prefix.isEmpty() && snapshot.getId().startsWith(prefix))
                .toList();
        if (matches.isEmpty()) {
            throw SkepException.state(
                    ErrorCodes.NOT_FOUND,
                    "the repository has no " + (snapshots.isEmpty() ? "snapshots" : "snapshot " + prefix),
                    "\"volume snapshots\" lists the snapshots");
        }
        if (matches.size() > 1) {
            throw SkepException.user(
                    "AMBIGUOUS", "snapshot " + prefix + " is ambiguous", "use a longer prefix of the ID");
        }
        return matches.get(0);
    }

    public static String series(VolumeSnapshot snapshot) {
        return snapshot.getSeries().isEmpty() ? NO_SERIES : snapshot.getSeries();
    }

    /** Shortens a snapshot ID as restic does. */
    public static String shortId(String snapshotId) {
        return snapshotId.substring(0, Math.min(8, snapshotId.length()));
    }
}
