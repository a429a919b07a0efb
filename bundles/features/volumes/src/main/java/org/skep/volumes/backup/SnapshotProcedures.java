package org.skep.volumes.backup;

import java.time.Duration;
import java.time.Instant;
import java.util.function.Predicate;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.server.NodeCall;
import org.skep.control.server.volume.VolumeMoveValidator;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.RecoveryPoints;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.volume.SnapshotDeletion;
import org.skep.protocol.volume.SnapshotSelection;
import org.skep.protocol.volume.VolumeBackupStep;
import org.skep.protocol.volume.VolumeBackupStepResult;
import org.skep.protocol.volume.VolumeData;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.protocol.volume.VolumeSnapshot;
import org.skep.rules.volume.DeletionRules;
import org.skep.rules.volume.VolumeLease;
import org.skep.volumes.oldcopy.OldCopyRenamer;

/** Restores, tests or deletes snapshots of one volume, as a user has requested. */
record SnapshotProcedures(VolumeRun member) {
    static final String REPEAT_RESTORE = "the data may already have been replaced; repeat the restore";
    private static final Duration CLEAN_UP_TIMEOUT = Duration.ofMinutes(10);

    void forget(SnapshotDeletion deletion) throws InterruptedException {
        SnapshotSelection repository = deletion.getRepository();
        Predicate<String> isDeleted = prefix ->
                !prefix.isEmpty() && deletion.getSnapshotIdsList().stream().anyMatch(id -> id.startsWith(prefix));
        member.showStep("deleting the snapshots");
        // A deletion that fails may still have removed the snapshot.
        member.update(volume -> RecoveryPoints.without(volume, point -> isDeleted.test(point.getSnapshotId())));
        member.call(
                node(repository),
                member.step(repository.getTarget(), repository.getSourceVolume())
                        .setAction(VolumeBackupStep.Action.DELETE)
                        .addAllSnapshotIds(deletion.getSnapshotIdsList()));
        member.update(
                volume -> isDeleted.test(volume.getBackup().getLastBackup().getSnapshotId())
                        ? volume.toBuilder()
                                .setBackup(volume.getBackup().toBuilder().clearLastBackup())
                                .build()
                        : volume);
    }

    void verify(SnapshotSelection selection) throws InterruptedException {
        Node node = node(selection);
        VolumeBackupStep.Builder step = member.step(selection.getTarget(), selection.getSourceVolume());
        VolumeSnapshot snapshot = selectSnapshot(node, step, selection);
        member.showStep("testing a restored copy");
        ReachRequest request = new VerificationPlanner(member.view(), member.volume(), node)
                .request(step.setSnapshot(snapshot.getId()).build());
        try (NodeCall call = NodeCall.start(member.group().broker, node, request)) {
            VolumeBackupStepResult result =
                    BackupNodes.stepResult(node, member.group().await(call, member::checkNotEnded));
            if (result.getSnapshotId().isEmpty()) {
                throw SkepException.state(
                        "BACKUP_INTERRUPTED", "node " + Names.of(node) + " interrupted the restore test", "try again");
            }
            member.update(volume -> member.withSnapshot(volume, result));
        }
    }

    private Node node(SnapshotSelection selection) {
        return new BackupNodes(member.view()).withId(selection.getNode());
    }

    private VolumeSnapshot selectSnapshot(Node node, VolumeBackupStep.Builder step, SnapshotSelection selection)
            throws InterruptedException {
        VolumeBackupStepResult listed = member.call(node, step.setAction(VolumeBackupStep.Action.LIST));
        return DeletionRules.selectSnapshot(member.volume(), listed.getSnapshotsList(), selection.getSnapshot());
    }

    void restore(SnapshotSelection selection) throws InterruptedException {
        Node node = node(selection);
        VolumeBackupStep.Builder step = member.step(selection.getTarget(), selection.getSourceVolume());
        member.showStep("opening the repository");
        VolumeSnapshot snapshot = selectSnapshot(node, step, selection);
        requireReplaceable(node, selection.getOverwrite());
        VolumeBackupStepResult downloaded = download(
                node, step.setSnapshot(snapshot.getId()).setSeries(snapshot.getSeries()), member::checkNotEnded);
        try {
            VolumeData replaced = requireReplaceable(node, selection.getOverwrite());
            member.group().stopTasks(node);
            install(node, step);
            member.update(
                    volume -> VolumeLease.withStoppedTasks(switchedTo(volume, node, replaced, downloaded), false));
        } catch (SkepException e) {
            member.group().lease.startTasks();
            cleanUp(node, step);
            throw e;
        }
        cleanUp(node, step);
    }

    /** The node deletes the staging directory if the download fails. */
    VolumeBackupStepResult download(Node node, VolumeBackupStep.Builder step, Runnable check)
            throws InterruptedException {
        member.update(volume -> VolumeLocations.withRestoreFiles(volume, node.getId(), true));
        member.showStep("downloading the snapshot");
        return member.group().call(node, step.setAction(VolumeBackupStep.Action.DOWNLOAD), check).toBuilder()
                .setSeries(step.getSeries())
                .build();
    }

    /** Makes the installed snapshot the current data. */
    Volume switchedTo(Volume volume, Node node, VolumeData replaced, VolumeBackupStepResult downloaded) {
        VolumeData data = replaced.toBuilder()
                .clearMarker()
                .clearInUse()
                .setExists(true)
                .setHasContent(true)
                .setSizeBytes(downloaded.getSizeBytes())
                .build();
        return VolumeLocations.switchedTo(member.withSnapshot(volume, downloaded), node, data);
    }

    /** Returns the node's report on the data that the restore replaces. An old copy is set aside instead. */
    VolumeData requireReplaceable(Node node, boolean overwrite) throws InterruptedException {
        new VolumeMoveValidator(member.view()).requireRunningTasksCanFollow(member.volume(), node);
        VolumeData found = member.group().nodes(() -> {}).requireOnlyTasks(node, member.name());
        if (!overwrite && DeletionRules.restoreReplacesOtherData(member.volume(), node.getId(), found)) {
            if (VolumeLocations.find(member.volume(), node.getId()).isPresent() && !isCurrentDirectory(found)) {
                new OldCopyRenamer(member.group().nodes(() -> {})).setAside(member.view(), member.volume(), node);
                member.update(volume -> VolumeLocations.without(volume, node.getId()));
                return VolumeData.getDefaultInstance();
            }
            throw SkepException.state(
                    "VOLUME_EXISTS",
                    "node " + Names.of(node) + " has other data of volume " + member.name()
                            + (found.getDirectory().isEmpty() ? "" : " in " + found.getDirectory()),
                    "choose another node, or add --overwrite to replace that data");
        }
        return found;
    }

    /** Nodes can share an engine. */
    private boolean isCurrentDirectory(VolumeData found) {
        return VolumeLocations.current(member.volume()).stream()
                .anyMatch(current -> VolumeLocations.isSameDirectory(current.getData(), found));
    }

    private void install(Node node, VolumeBackupStep.Builder step) throws InterruptedException {
        member.showStep("replacing the data");
        // If the result is lost, a later search must not select the node's copy as the current data.
        member.update(volume -> VolumeLocations.isCurrentOn(volume, node.getId())
                ? RecoveryPoints.clear(volume)
                : VolumeLocations.with(volume, node, VolumeLocation.State.OUTDATED));
        try {
            // A cancellation is ignored from here on, because the node may already have replaced the data.
            member.group().call(node, step.setAction(VolumeBackupStep.Action.INSTALL), member.group()::checkTimeout);
        } catch (SkepException e) {
            throw e.code().equals(ErrorCodes.IN_USE)
                    ? e
                    : SkepException.state(e.code(), e.getMessage(), REPEAT_RESTORE);
        }
    }

    /** If this fails, the leader tries again when the node is ready. */
    private void cleanUp(Node node, VolumeBackupStep.Builder step) throws InterruptedException {
        RunGroup group = member.group();
        Instant start = group.clock.instant();
        try {
            group.call(
                    node,
                    step.setAction(VolumeBackupStep.Action.CLEAN_UP),
                    () -> group.checkTimeout(start, CLEAN_UP_TIMEOUT));
            member.update(volume -> VolumeLocations.withRestoreFiles(volume, node.getId(), false));
        } catch (SkepException e) {
            member.warn("temporary data was not deleted yet: " + e.getMessage());
        }
    }
}
