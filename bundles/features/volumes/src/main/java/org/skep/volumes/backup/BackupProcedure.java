package org.skep.volumes.backup;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.regex.Pattern;
import org.skep.api.SkepException;
import org.skep.control.server.volume.RetentionGuard;
import org.skep.protocol.Node;
import org.skep.protocol.RecoveryPoints;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.volume.BackupSetting;
import org.skep.protocol.volume.Consistency;
import org.skep.protocol.volume.RecoveryPoint;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.protocol.volume.VolumeBackupStep;
import org.skep.protocol.volume.VolumeBackupStepResult;
import org.skep.rules.volume.DeletionRules;
import org.skep.rules.volume.VolumeBackupSummary;
import org.skep.rules.volume.VolumeLease;
import org.skep.rules.volume.VolumeUse;

/** Saves volumes that have the same node and the same mode. Unless the mode is {@code live}, all show the same moment. */
final class BackupProcedure {
    private static final Duration DEFAULT_MAX_PAUSE = Duration.ofSeconds(10);

    /** The errors with which a node reports that it cannot make a consistent copy. */
    private static final Pattern COPY_PROBLEM = Pattern.compile("PAUSE_.*|COPY_FAILED|NO_SPACE|RSYNC_MISSING");

    private final RunGroup group;
    private final VolumeBackupPolicy.Mode mode;
    private final Node node;
    /** The volumes whose snapshots will be consistent. */
    private final Set<VolumeRun> consistent = new LinkedHashSet<>();
    /** The volumes that have temporary files on the node only from this run. */
    private final Set<VolumeRun> copied = new HashSet<>();

    /** The volumes whose {@code before} command could not run. */
    private final Set<VolumeRun> unprepared = new HashSet<>();

    private Instant moment;

    BackupProcedure(RunGroup group) {
        this.group = group;
        VolumeRun first = group.members().get(0);
        mode = first.run().getBackup().getMode();
        node = new BackupNodes(first.view()).withData(first.volume(), "");
    }

    void run() throws InterruptedException {
        // An unusable target must fail the backup before any task pauses or stops.
        group.forEach(this::prepare);
        if (mode == VolumeBackupPolicy.Mode.PAUSE) {
            group.forEach(this::copy);
            pauseTasks();
        } else if (mode == VolumeBackupPolicy.Mode.STOP) {
            stopTasks();
        }
        group.forEach(this::save);
        consistent.removeAll(unprepared);
        consistent.retainAll(group.members());
        group.lease.update(volume -> VolumeLease.withStoppedTasks(withRecoveryPoint(volume), false));
        group.forEach(member -> {
            expire(member);
            group.succeed(member);
        });
    }

    private VolumeBackupStep.Builder step(VolumeRun member, VolumeBackupStep.Action action) {
        VolumeBackupPolicy policy = member.run().getBackup();
        return member.step(policy.getTarget(), member.name())
                .setAction(action)
                .setSwarmBackupId(policy.getSwarmBackupId())
                .setOperator(member.run().getOperator());
    }

    private void prepare(VolumeRun member) throws InterruptedException {
        if (!new BackupNodes(member.view())
                .withData(member.volume(), "")
                .getId()
                .equals(node.getId())) {
            throw SkepException.state("BACKUP_INTERRUPTED", "the volume has changed its node", "try again");
        }
        VolumeBackupPolicy policy = member.run().getBackup();
        if (policy.getSwarmBackupId().isEmpty()) {
            member.update(volume -> new RetentionGuard(volume).beforeBackup(policy, group.startedAt));
        }
        member.showStep("opening the repository");
        member.call(node, step(member, VolumeBackupStep.Action.PREPARE));
        if (policy.getBeforeCount() > 0 && !new BeforeCommand(member).run(node, policy.getBeforeList())) {
            unprepared.add(member);
        }
        if (mode == VolumeBackupPolicy.Mode.STOP
                && member.rights().userOf(BackupSetting.BACKUP_SETTING_MODE).isPresent()) {
            member.rights()
                    .require(
                            BackupSetting.BACKUP_SETTING_MODE, new VolumeUse(member.view()).liveTasks(member.volume()));
        }
    }

    private void copy(VolumeRun member) throws InterruptedException {
        if (!member.volume().getBackup().getRestoreNodeIdsList().contains(node.getId())) {
            copied.add(member);
            member.update(volume -> VolumeLocations.withRestoreFiles(volume, node.getId(), true));
        }
        group.showStep(VolumeBackupSummary.COPYING_STEP);
        consistent.add(member);
        try {
            member.call(node, step(member, VolumeBackupStep.Action.COPY));
        } catch (SkepException e) {
            fallBack(List.of(member), e);
        }
    }

    private void pauseTasks() throws InterruptedException {
        consistent.retainAll(group.members());
        List<VolumeRun> members = List.copyOf(consistent);
        if (members.isEmpty()) {
            return;
        }
        Duration limit = members.stream()
                .map(member -> member.run().getBackup())
                .map(policy -> policy.hasMaxPause() ? Times.duration(policy.getMaxPause()) : DEFAULT_MAX_PAUSE)
                .reduce(BinaryOperator.maxBy(Comparator.naturalOrder()))
                .orElseThrow();
        VolumeBackupStep.Builder step = step(members.get(0), VolumeBackupStep.Action.PAUSE)
                .addAllVolumes(members.stream().map(VolumeRun::name).toList())
                .setMaxPause(Times.duration(limit));
        try {
            VolumeBackupStepResult result = group.call(node, step, group::checkNotEnded);
            moment = group.clock.instant().minus(Times.duration(result.getPause()));
            group.record(run -> run.setPause(result.getPause()));
        } catch (SkepException e) {
            fallBack(members, e);
        }
    }

    private void fallBack(List<VolumeRun> members, SkepException cause) throws InterruptedException {
        if (!COPY_PROBLEM.matcher(cause.code()).matches()) {
            throw cause;
        }
        for (VolumeRun member : members) {
            consistent.remove(member);
            warnOfLiveFiles(member, cause.line());
        }
    }

    private static void warnOfLiveFiles(VolumeRun member, String cause) throws InterruptedException {
        member.record(run -> run.addWarnings("the snapshot of volume " + member.name() + " is not consistent: " + cause
                + "; alternatively, use the backup mode stop or live"));
    }

    private void stopTasks() throws InterruptedException {
        if (!group.members().isEmpty()) {
            group.stopTasks(node);
            moment = group.clock.instant();
            consistent.addAll(group.members());
        }
    }

    private void save(VolumeRun member) throws InterruptedException {
        group.showStep(VolumeBackupSummary.SAVING_STEP);
        Consistency consistency = consistent.contains(member) && !unprepared.contains(member)
                ? Consistency.CONSISTENT
                : Consistency.NOT_CONSISTENT;
        VolumeBackupStepResult saved = member.call(
                node,
                step(member, VolumeBackupStep.Action.SAVE)
                        .setConsistency(consistency)
                        .setFromCopy(consistent.contains(member) && mode == VolumeBackupPolicy.Mode.PAUSE));
        member.update(volume -> BackupRuns.change(
                member.withSnapshot(
                        copied.contains(member)
                                ? VolumeLocations.withRestoreFiles(volume, node.getId(), false)
                                : volume,
                        saved),
                member.run().getId(),
                run -> run.setConsistency(consistency)));
    }

    /** The previous recovery point stays unless this run has saved all volumes that the tasks require together. */
    private Volume withRecoveryPoint(Volume volume) {
        boolean isComplete = new VolumeUse(group.store.view())
                .movingTogether(volume, node.getId()).stream()
                        .filter(VolumeLocations::isTracked)
                        .allMatch(other -> consistent.stream()
                                .anyMatch(member -> member.volumeId().equals(other.getId())));
        if (!isComplete) {
            return volume;
        }
        VolumeBackupRun run = volume.getBackup().getRuns(0);
        return RecoveryPoints.with(
                volume,
                RecoveryPoint.newBuilder()
                        .setRunId(run.getId())
                        .setTarget(run.getBackup().getTarget())
                        .setSnapshotId(run.getSnapshotId())
                        .setSeries(run.getSeries())
                        .setTime(Times.timestamp(moment))
                        .build());
    }

    private void expire(VolumeRun member) throws InterruptedException {
        Volume volume = member.volume();
        // The stored rules may have become longer while the run was queued.
        VolumeBackupPolicy policy = DeletionRules.keepingRetention(
                volume.getSpec().getBackup(), member.run().getBackup());
        if (DeletionRules.keepsAll(policy)) {
            return;
        }
        if (new RestoreModeRules(member.view()).paused()) {
            member.warn("old snapshots were not removed: the swarm is being restored");
            return;
        }
        member.showStep("removing old snapshots");
        try {
            member.rights().require(BackupSetting.BACKUP_SETTING_KEEP);
            VolumeBackupStep.Builder step = step(member, VolumeBackupStep.Action.FORGET)
                    .setKeep(policy.getKeep())
                    .addAllHolds(new RetentionGuard(volume).holds(member.view(), member.run()));
            RecoveryPoints.inTarget(volume, policy.getTarget())
                    .ifPresent(point -> step.setKeptSnapshotId(point.getSnapshotId()));
            int held = member.call(node, step).getHeld();
            if (held > 0) {
                member.warn(
                        "kept " + held
                                + " of the snapshots from before a shorter retention or a restore of the swarm; \"volume forget\" deletes snapshots");
            }
        } catch (SkepException e) {
            member.warn("old snapshots were not removed: " + e.line());
        }
    }
}
