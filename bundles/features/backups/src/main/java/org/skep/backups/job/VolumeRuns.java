package org.skep.backups.job;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.Control;
import org.skep.control.LeaderStub;
import org.skep.protocol.Names;
import org.skep.protocol.RecoveryPoints;
import org.skep.protocol.Volume;
import org.skep.protocol.volume.BackupProblem;
import org.skep.protocol.volume.ForgetSnapshotsRequest;
import org.skep.protocol.volume.RecoveryPoint;
import org.skep.protocol.volume.SnapshotDeletion;
import org.skep.protocol.volume.SnapshotSelection;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.protocol.volume.VolumeBackupRequest;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.protocol.volume.VolumeSnapshotRequest;
import org.skep.rules.volume.VolumeBackupSummary;
import org.skep.rules.volume.VolumeLease;
import org.skep.store.View;

/**
 * Has the bundle {@code org.skep.volumes} back up or test volumes, one after another. A volume that stalls continues
 * beside the later volumes. The failures are recorded in the context.
 */
final class VolumeRuns {

    /** Waits before the volumes are read again. */
    interface Pause {
        void run() throws InterruptedException;
    }

    interface ResultHandler {
        void accept(VolumeBackupRun succeeded) throws InterruptedException;
    }

    private final Supplier<View> state;
    private final Control control;
    private final RunContext context;
    private final Pause pause;
    private final List<Operation> unfinished = new ArrayList<>();
    /** The backups that this object has queued or continued. Each also saves the other volumes of the same tasks. */
    private final Set<String> backupRunIds = new HashSet<>();

    VolumeRuns(Supplier<View> state, Control control, RunContext context, Pause pause) {
        this.state = state;
        this.control = control;
        this.context = context;
        this.pause = pause;
    }

    /** Continues an unfinished backup of the volume, so that a volume that is slower than the schedule is saved too. */
    void backUp(Volume volume, ResultHandler handler) throws InterruptedException {
        VolumeBackupRequest request = VolumeBackupRequest.newBuilder()
                .setReference(volume.getId())
                .setPolicy(VolumeBackupPolicy.newBuilder()
                        .setTarget(context.targetName())
                        .setSwarmBackupId(context.run().id()))
                .build();
        Operation operation = new Operation(volume, leader -> leader.backUpVolume(request), handler);
        operation.isBackup = true;
        operation.run = volume.getBackup().getRunsList().stream()
                .filter(run -> !run.hasFinishedAt()
                        && run.getBackup().getTarget().equals(context.targetName())
                        && !List.of("", context.run().id())
                                .contains(run.getBackup().getSwarmBackupId()))
                .findFirst();
        operation.run.ifPresent(
                run -> context.warn("the backup of volume " + Names.of(volume) + " began in an earlier run"));
        start(operation);
    }

    void verify(Volume volume, String snapshot) throws InterruptedException {
        VolumeSnapshotRequest request = VolumeSnapshotRequest.newBuilder()
                .setReference(volume.getId())
                .setSelection(selection().setSnapshot(snapshot))
                .build();
        start(new Operation(volume, leader -> leader.verifyVolumeBackup(request), run -> {}));
    }

    void forget(Volume volume, List<String> snapshots) throws InterruptedException {
        ForgetSnapshotsRequest request = ForgetSnapshotsRequest.newBuilder()
                .setReference(volume.getId())
                .setDeletion(
                        SnapshotDeletion.newBuilder().setRepository(selection()).addAllSnapshotIds(snapshots))
                .build();
        start(new Operation(volume, leader -> leader.forgetVolumeSnapshots(request), run -> {}));
    }

    Optional<RecoveryPoint> recoveryPoint(String volumeId) {
        return state.get()
                .volumes()
                .get(volumeId)
                .flatMap(volume -> RecoveryPoints.inTarget(volume, context.targetName()));
    }

    private SnapshotSelection.Builder selection() {
        return SnapshotSelection.newBuilder().setTarget(context.targetName());
    }

    /** Waits for the stalled volumes, but only until the job's next run replaces this run. */
    void awaitStalled() throws InterruptedException {
        while (!unfinished.isEmpty() && context.isCurrent(context.swarm().localView())) {
            context.showWaiting("Waiting for " + unfinished.get(0));
            poll();
        }
        unfinished.forEach(operation -> context.fail(
                operation + " did not finish before the next backup; \"volume cancel\" ends the volume's operation"));
        unfinished.clear();
    }

    private void start(Operation operation) throws InterruptedException {
        Instant start = context.swarm().now();
        if (!operation.advance()) {
            unfinished.add(operation);
        }
        while (unfinished.contains(operation) && context.swarm().now().isBefore(start.plus(operation.stallTime()))) {
            poll();
        }
    }

    private void poll() throws InterruptedException {
        pause.run();
        for (Operation operation : List.copyOf(unfinished)) {
            if (operation.advance()) {
                unfinished.remove(operation);
            }
        }
    }

    private final class Operation {
        private final Volume volume;
        private final LeaderStub.LeaderCall<VolumeBackupRun> request;
        private final ResultHandler handler;
        /** Empty while the volume is busy, for example with its own scheduled backup. */
        private Optional<VolumeBackupRun> run = Optional.empty();

        private boolean isBackup;

        Operation(Volume volume, LeaderStub.LeaderCall<VolumeBackupRun> request, ResultHandler handler) {
            this.volume = volume;
            this.request = request;
            this.handler = handler;
        }

        /** Returns whether the operation has ended. */
        boolean advance() throws InterruptedException {
            try {
                Volume current = state.get()
                        .volumes()
                        .get(volume.getId())
                        .orElseThrow(() -> SkepException.state(ErrorCodes.NOT_FOUND, "the volume was removed", ""));
                run = run.map(queued -> read(current, queued.getId()))
                        .or(() -> findRunOfGroup(current))
                        .or(() -> queue(current));
                run.filter(any -> isBackup).ifPresent(backup -> backupRunIds.add(backup.getId()));
                if (run.filter(VolumeBackupRun::hasFinishedAt).isEmpty()) {
                    return false;
                }
                finish(run.orElseThrow());
            } catch (SkepException e) {
                context.fail("volume " + Names.of(volume) + ": " + e.line());
            }
            return true;
        }

        private Optional<VolumeBackupRun> findRunOfGroup(Volume current) {
            return current.getBackup().getRunsList().stream()
                    .filter(other -> isBackup && backupRunIds.contains(other.getId()))
                    .findFirst();
        }

        private Optional<VolumeBackupRun> queue(Volume current) {
            try {
                return VolumeLease.isIdle(current)
                        ? Optional.of(control.leader().call(request))
                        : Optional.empty();
            } catch (SkepException e) {
                if (e.code().equals(ErrorCodes.VOLUME_BUSY)) {
                    return Optional.empty();
                }
                throw e;
            }
        }

        private static VolumeBackupRun read(Volume current, String id) {
            return current.getBackup().getRunsList().stream()
                    .filter(recorded -> recorded.getId().equals(id))
                    .findFirst()
                    .orElseThrow(() -> SkepException.state(
                            ErrorCodes.OUTCOME_UNKNOWN, "the volume does not record the operation", ""));
        }

        private void finish(VolumeBackupRun finished) throws InterruptedException {
            finished.getWarningsList().forEach(context::warn);
            if (isBackup && finished.getStoppedTasks()) {
                context.recordStoppedTasks();
            }
            if (finished.getState() != VolumeBackupRun.State.SUCCEEDED) {
                BackupProblem problem = finished.getProblem();
                throw SkepException.state(problem.getCode(), problem.getMessage(), problem.getHint());
            }
            handler.accept(finished);
        }

        Duration stallTime() {
            return VolumeBackupSummary.stallTime(run.orElse(VolumeBackupRun.getDefaultInstance()));
        }

        private String step() {
            return run.map(active -> active.getStep().isEmpty() ? "queued" : active.getStep())
                    .orElse("busy");
        }

        @Override
        public String toString() {
            return "volume " + Names.of(volume) + " (" + step() + ")";
        }
    }
}
