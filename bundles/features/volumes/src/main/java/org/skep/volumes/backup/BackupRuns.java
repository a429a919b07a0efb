package org.skep.volumes.backup;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.skep.api.SkepException;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.protocol.volume.VolumeBackupStatus;
import org.skep.rules.volume.BackupRetries;
import org.skep.rules.volume.VolumeBackupSummary;
import org.skep.store.Store;
import org.skep.volumes.node.BackupProblems;

/** Reads and changes the backups and restores that a volume records. */
final class BackupRuns {
    private static final int MAX_RUNS = 5;
    private static final String CANCELLED = "CANCELLED";

    private BackupRuns() {}

    /** Returns the run that is queued or running. */
    static Optional<VolumeBackupRun> active(Volume volume) {
        return volume.getBackup().getRunsList().stream()
                .limit(1)
                .filter(run -> run.getState() == VolumeBackupRun.State.QUEUED
                        || run.getState() == VolumeBackupRun.State.RUNNING)
                .findFirst();
    }

    static String noun(VolumeBackupRun run) {
        return VolumeBackupSummary.noun(run);
    }

    /** @param run has an ID, which is the same for all volumes of the run */
    static Volume queue(Volume volume, VolumeBackupRun.Builder run, Instant now) {
        VolumeBackupStatus status = volume.getBackup();
        return volume.toBuilder()
                .setBackup(status.toBuilder()
                        .clearRuns()
                        .addRuns(run.setQueuedAt(Times.timestamp(now)))
                        .addAllRuns(retainedRuns(volume)))
                .build();
    }

    /** Makes room for one run. A failure of the volume's last own backup stays, because its alert depends on the run. */
    private static List<VolumeBackupRun> retainedRuns(Volume volume) {
        List<VolumeBackupRun> runs = volume.getBackup().getRunsList();
        List<VolumeBackupRun> retained = new ArrayList<>(runs.subList(0, Math.min(runs.size(), MAX_RUNS - 1)));
        new VolumeBackupSummary(volume)
                .ownBackups()
                .findFirst()
                .filter(last -> last.hasProblem() && !retained.contains(last))
                .ifPresent(failed -> retained.set(retained.size() - 1, failed));
        return retained;
    }

    /** Changes the run if it is still active. */
    static Volume change(Volume volume, String runId, Consumer<VolumeBackupRun.Builder> change) {
        if (active(volume).filter(run -> run.getId().equals(runId)).isEmpty()) {
            return volume;
        }
        VolumeBackupStatus.Builder status = volume.getBackup().toBuilder();
        VolumeBackupRun.Builder run = status.getRuns(0).toBuilder();
        change.accept(run);
        status.setRuns(0, run);
        if (run.hasBackup() && run.getState() == VolumeBackupRun.State.SUCCEEDED) {
            status.setLastBackup(run);
        }
        return volume.toBuilder().setBackup(status).build();
    }

    static Volume succeed(Volume volume, String runId, Instant now) {
        return change(
                withRetry(volume, runId, false, now),
                runId,
                run -> run.setState(VolumeBackupRun.State.SUCCEEDED).clearStep().setFinishedAt(Times.timestamp(now)));
    }

    static Volume fail(Volume volume, String runId, SkepException cause, Instant now) {
        return change(
                withRetry(volume, runId, !cause.code().equals(CANCELLED), now),
                runId,
                run -> run.setState(VolumeBackupRun.State.FAILED)
                        .clearStep()
                        .setFinishedAt(Times.timestamp(now))
                        .setProblem(BackupProblems.of(cause)));
    }

    /** Sets the next run at the end of a scheduled backup. Repeating a backup that has stopped tasks would be an outage. */
    private static Volume withRetry(Volume volume, String runId, boolean failed, Instant now) {
        Optional<VolumeBackupRun> ending =
                active(volume).filter(run -> run.getId().equals(runId) && run.getScheduled());
        if (ending.isEmpty()) {
            return volume;
        }
        VolumeBackupStatus.Builder status = volume.getBackup().toBuilder().clearFailedAttempts();
        int attempts = volume.getBackup().getFailedAttempts() + 1;
        BackupRetries.next(attempts, now, Times.instant(status.getNextRunAt()))
                .filter(any -> failed && !ending.get().getStoppedTasks())
                .ifPresent(retry -> status.setFailedAttempts(attempts).setNextRunAt(Times.timestamp(retry)));
        return volume.toBuilder().setBackup(status).build();
    }

    static SkepException cancelled() {
        return SkepException.user(CANCELLED, "a user cancelled the operation", "");
    }

    /** Writes a change to the volume, unless the volume was removed or the change has no effect. */
    static void update(Store store, String volumeId, UnaryOperator<Volume> change) throws InterruptedException {
        store.update(tx -> {
            tx.volumes().get(volumeId).ifPresent(volume -> {
                Volume changed = change.apply(volume);
                if (!changed.equals(volume)) {
                    tx.update(changed);
                }
            });
            return null;
        });
    }
}
