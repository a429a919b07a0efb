package org.skep.rules.volume;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.protocol.Names;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.value.GoDuration;
import org.skep.protocol.value.HumanDurations;
import org.skep.protocol.value.ShellWords;
import org.skep.protocol.volume.RelocatePolicy;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.protocol.volume.VolumeLocation;

/**
 * Lists the options for a source with lost data, the safest first.
 *
 * @param serviceFlag selects the record of one service in {@code volume update}; empty for all services
 */
public record RecoveryAdvice(Volume volume, String serviceFlag) {
    public RecoveryAdvice(Volume volume) {
        this(volume, "");
    }

    /** Returns all options, the safest first. The text is stored with tasks, so it has no relative time. */
    public String all() {
        return Stream.of(
                        automaticRestore(),
                        restore(time -> "from " + time.truncatedTo(ChronoUnit.SECONDS)),
                        useOtherCopy(),
                        Optional.of(startEmpty()))
                .flatMap(Optional::stream)
                .collect(Collectors.joining("; "));
    }

    /** Returns the advice to restore a backup, with the backup's age; empty if the volume has no backups. */
    public Optional<String> restore(Instant now) {
        return restore(time -> HumanDurations.ago(Times.timestamp(time), now).toLowerCase(Locale.ROOT));
    }

    private Optional<String> restore(Function<Instant, String> describeTime) {
        VolumeBackupRun last = volume.getBackup().getLastBackup();
        String storedTarget = volume.getSpec().getBackup().getTarget();
        if (!last.hasFinishedAt() || isOfOtherData(last)) {
            return Optional.of("to find a backup for \"volume restore\", run \"volume snapshots " + name() + "\"")
                    .filter(advice -> last.hasFinishedAt() || !storedTarget.isEmpty());
        }
        String target = last.getBackup().getTarget();
        return Optional.of("to restore the newest backup (" + describeTime.apply(Times.instant(last.getFinishedAt()))
                + "), run \"volume restore " + name()
                + (storedTarget.isEmpty() || storedTarget.equals(target) ? "" : " --target " + target)
                + " --to NODE\"");
    }

    private boolean isOfOtherData(VolumeBackupRun backup) {
        return VolumeLocations.current(volume).stream()
                .map(location -> location.getData().getMarker().getSeries())
                .anyMatch(series -> !series.isEmpty() && !series.equals(backup.getSeries()));
    }

    private Optional<String> useOtherCopy() {
        return volume.getLocationsList().stream()
                .filter(copy -> copy.getState() == VolumeLocation.State.OUTDATED
                        || copy.getState() == VolumeLocation.State.MOVED)
                .reduce((older, newer) -> newer)
                .map(VolumeLocations::nodeName)
                .map(node -> "to use the other data on node " + node + ", run \"volume update " + name() + serviceFlag
                        + " --use-node " + node + "\"");
    }

    /** Describes the policy {@code restore}; empty for other policies. */
    public Optional<String> automaticRestore() {
        return Optional.of("Skep restores a backup "
                        + GoDuration.print(Times.duration(volume.getSpec().getRestoreAfter()))
                        + " after the failure, unless \"volume data\" shows an obstacle")
                .filter(any -> volume.getSpec().getRelocate() == RelocatePolicy.RESTORE);
    }

    public String startEmpty() {
        return "to start without the data, run \"volume update " + name() + serviceFlag + " --start-empty\"";
    }

    public String alwaysStartEmpty() {
        return "if tasks do not need the data, run \"volume update " + name() + " --relocate empty\"";
    }

    public String useNode() {
        return "\"volume update " + name() + serviceFlag + " --use-node NODE\"";
    }

    public String copyPath() {
        return "scale its services to 0, copy the path to another node, and run " + useNode();
    }

    /** Returns how tasks can leave the node of host paths that must stay together. */
    public static String movePaths(List<Volume> paths) {
        RecoveryAdvice first = new RecoveryAdvice(paths.get(0));
        return first.copyPath() + "; " + first.alwaysStartEmpty() + (paths.size() > 1 ? "; do this for each path" : "");
    }

    /** Returns how the data gets to another node; empty for the data of a plug-in. */
    public Optional<String> move() {
        return volume.hasHostPath()
                ? Optional.of(copyPath())
                : Optional.of("run \"volume move " + name() + " --to NODE\"")
                        .filter(any -> VolumeLocations.isTracked(volume));
    }

    /** Returns how a task can start although the node with its data does not take the task. */
    public String leaveNode() {
        return move().map(move -> "to move the data, " + move + "; ").orElse("") + startEmpty();
    }

    private String name() {
        return ShellWords.quote(Names.of(volume));
    }
}
