package org.skep.volumes.backup;

import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.skep.control.server.volume.BackupRights;
import org.skep.control.server.volume.BackupTargets;
import org.skep.control.support.ControlErrors;
import org.skep.protocol.Node;
import org.skep.protocol.Volume;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.protocol.volume.VolumeBackupStep;
import org.skep.protocol.volume.VolumeBackupStepResult;
import org.skep.store.View;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of one volume in a run.
 *
 * @param run as it was at the start
 */
record VolumeRun(RunGroup group, String volumeId, String name, VolumeBackupRun run) {
    private static final Logger LOG = LoggerFactory.getLogger(VolumeRun.class);

    View view() {
        return group.store.view();
    }

    Volume volume() {
        return view().volumes().get(volumeId).orElseThrow(() -> ControlErrors.notFound("volume", name));
    }

    /** Returns the run as it is now, unless the run has ended. */
    Optional<VolumeBackupRun> stored() {
        return view().volumes()
                .get(volumeId)
                .flatMap(BackupRuns::active)
                .filter(active -> active.getId().equals(run.getId()));
    }

    void checkNotEnded() {
        if (stored().filter(active -> !active.getCancelRequested()).isEmpty()) {
            throw BackupRuns.cancelled();
        }
        group.checkTimeout();
    }

    VolumeBackupStep.Builder step(String target, String sourceVolume) {
        return VolumeBackupStep.newBuilder()
                .setVolume(name)
                .setSourceVolume(sourceVolume)
                .setTarget(new BackupTargets(view()).get(target));
    }

    VolumeBackupStepResult call(Node node, VolumeBackupStep.Builder step) throws InterruptedException {
        return group.call(node, step, this::checkNotEnded);
    }

    /** Fails if the lock has expired, in which case tasks may have changed the data. */
    void update(UnaryOperator<Volume> change) throws InterruptedException {
        group.lease.update(volume -> volume.getId().equals(volumeId) ? change.apply(volume) : volume);
    }

    void record(Consumer<VolumeBackupRun.Builder> change) throws InterruptedException {
        update(volume -> BackupRuns.change(volume, run.getId(), change));
    }

    Volume withSnapshot(Volume volume, VolumeBackupStepResult result) {
        return BackupRuns.change(
                volume,
                run.getId(),
                changed -> changed.setSnapshotId(result.getSnapshotId())
                        .setSizeBytes(result.getSizeBytes())
                        .setSeries(result.getSeries()));
    }

    void showStep(String step) throws InterruptedException {
        record(changed -> changed.setStep(step));
    }

    void warn(String warning) throws InterruptedException {
        LOG.warn("{} of volume {}: {}", BackupRuns.noun(run), name, warning);
        record(changed -> changed.addWarnings(warning));
    }

    BackupRights rights() {
        return new BackupRights(view(), volume(), run.getUsersList());
    }
}
