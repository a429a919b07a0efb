package org.skep.volumes.command;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.TimeoutOption;
import org.skep.command.support.progress.WaitLoop;
import org.skep.control.Control;
import org.skep.protocol.Names;
import org.skep.protocol.Volume;
import org.skep.protocol.volume.BackupProblem;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.rules.volume.DeletionRules;

/** Waits for a backup or restore, and prints its steps. */
record BackupRunWaiter(Control control, Session session, Volume volume) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    /** Prints the ID of the snapshot. Ctrl-C cancels the run, but a timeout does not. */
    Outcome await(VolumeBackupRun queued, TimeoutOption timeout) throws InterruptedException {
        VolumeBackupRun run;
        try {
            run = timeout.call("volume " + Names.of(volume), "volume inspect " + Names.of(volume), () -> poll(queued));
        } catch (InterruptedException e) {
            cancel();
            throw e;
        } catch (SkepException e) {
            if (Thread.interrupted()) {
                cancel();
                Thread.currentThread().interrupt();
            }
            throw e;
        }
        run.getWarningsList().forEach(warning -> session.err().println("WARNING! " + warning));
        if (run.getState() == VolumeBackupRun.State.FAILED) {
            BackupProblem problem = run.getProblem();
            throw SkepException.state(
                    problem.getCode(),
                    describeFailure(run) + Names.of(volume) + ": " + problem.getMessage()
                            + (problem.getOutput().isEmpty() ? "" : ": " + problem.getOutput()),
                    problem.getHint());
        }
        return Outcome.text(DeletionRules.shortId(run.getSnapshotId()));
    }

    private static String describeFailure(VolumeBackupRun run) {
        return switch (run.getOperationCase()) {
            case RESTORE -> "cannot restore volume ";
            case VERIFY -> "cannot verify the backup of volume ";
            case FORGET -> "cannot delete the snapshots of volume ";
            case BACKUP, OPERATION_NOT_SET -> "cannot back up volume ";
        };
    }

    private VolumeBackupRun poll(VolumeBackupRun queued) throws InterruptedException {
        AtomicReference<String> printed = new AtomicReference<>("");
        return WaitLoop.every(POLL_INTERVAL, () -> read(queued))
                .progress(run -> {
                    if (!run.hasFinishedAt()
                            && !run.getStep().isEmpty()
                            && !run.getStep().equals(printed.getAndSet(run.getStep()))) {
                        session.err().println(Names.of(volume) + ": " + run.getStep());
                        session.err().flush();
                    }
                })
                .until(VolumeBackupRun::hasFinishedAt);
    }

    private VolumeBackupRun read(VolumeBackupRun queued) {
        return control.volumes().get(volume.getId()).getBackup().getRunsList().stream()
                .filter(recorded -> recorded.getId().equals(queued.getId()))
                .findFirst()
                .orElseThrow(() -> SkepException.state(
                        ErrorCodes.OUTCOME_UNKNOWN,
                        "volume " + Names.of(volume) + " no longer records the operation",
                        "\"volume inspect\" shows the later operations"));
    }

    private void cancel() {
        try {
            VolumeCancel.cancel(control, volume);
        } catch (SkepException e) {
            session.err().println("WARNING! The operation was not cancelled: " + e.getMessage());
        }
    }
}
