package org.skep.backups.restore;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import org.skep.control.server.NodeCall;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.rules.Constraint;
import org.skep.rules.volume.DeletionRules;
import org.skep.rules.volume.VolumeIndexes;
import org.skep.rules.volume.VolumeLease;
import org.skep.store.View;

/** A volume that waits for a snapshot. */
public record PendingVolume(Volume volume) {

    private static final int QUICK_ATTEMPTS = 3;
    private static final Duration QUICK_RETRY_DELAY = Duration.ofSeconds(5);

    /** Each attempt may download the whole volume again. */
    private static final Duration SLOW_RETRY_DELAY = Duration.ofHours(1);

    public static List<PendingVolume> all(View view) {
        return view.volumes().by(VolumeIndexes.PENDING_RESTORES).stream()
                .filter(volume -> !volume.getPendingDelete())
                .sorted(Comparator.comparing(Names::of))
                .map(PendingVolume::new)
                .filter(pending -> !pending.snapshot().isEmpty())
                .toList();
    }

    public String name() {
        return Names.of(volume);
    }

    public String snapshot() {
        return volume.getPendingRestore().getSelection().getSnapshot();
    }

    /** Returns an empty string if no node was chosen. */
    String nodeId() {
        return volume.getPendingRestore().getSelection().getNode();
    }

    /** Returns whether the tasks on the node mount the volume's name. */
    boolean hasNameOf(Node node) {
        String constraint = volume.getPendingRestore().getNameConstraint();
        return constraint.isEmpty() || Constraint.allMet(Constraint.parseAll(List.of(constraint)), node);
    }

    String explainName() {
        return "the name " + name() + " requires a node with "
                + volume.getPendingRestore().getNameConstraint()
                + "; to use the name of another node, run \"volume create NEW\", \"volume restore NEW --from " + name()
                + restoreFlags()
                + "\", and then \"volume update " + name() + " --start-empty\"";
    }

    private String restoreFlags() {
        return " --target " + volume.getPendingRestore().getSelection().getTarget() + " --snapshot "
                + DeletionRules.shortId(snapshot()) + " --to NODE";
    }

    long sizeBytes() {
        return volume.getPendingRestore().getSizeBytes();
    }

    boolean isBusy() {
        return !VolumeLease.isIdle(volume)
                || !volume.getBackup().getRunsList().stream().allMatch(VolumeBackupRun::hasFinishedAt);
    }

    /** Returns the failed attempts on the chosen node, newest first. */
    private List<VolumeBackupRun> failures() {
        return volume.getBackup().getRunsList().stream()
                .filter(run -> run.hasRestore()
                        && run.hasProblem()
                        && run.getRestore().getNode().equals(nodeId()))
                .toList();
    }

    /** Returns whether a further attempt is unlikely to succeed without a user. */
    public boolean keepsFailing() {
        return !isBusy()
                && failures().stream()
                                .map(run -> run.getProblem().getCode())
                                .filter(code ->
                                        !code.equals("BACKUP_INTERRUPTED") && !code.equals(NodeCall.UNREACHABLE))
                                .count()
                        >= QUICK_ATTEMPTS;
    }

    Instant nextAttempt() {
        return failures().stream()
                .findFirst()
                .map(run ->
                        Times.instant(run.getFinishedAt()).plus(keepsFailing() ? SLOW_RETRY_DELAY : QUICK_RETRY_DELAY))
                .orElse(Instant.MIN);
    }

    /** Returns the error of the last attempt, or an empty string. */
    public String failure() {
        String retry = "to try again now, run \"volume restore " + name() + restoreFlags() + "\"";
        return failures().stream()
                .findFirst()
                .map(run -> run.getProblem().getMessage() + (keepsFailing() ? "; " + retry : ""))
                .orElse("");
    }
}
