package org.skep.volumes.backup;

import org.skep.api.SkepException;
import org.skep.protocol.volume.VolumeBackupRun;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The thread of one run. Every outcome releases the volumes, so that stopped tasks start again. */
record BackupRunner(RunGroup group) implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(BackupRunner.class);

    @Override
    public void run() {
        try {
            performAndRecord();
        } catch (InterruptedException e) {
            // The next leader repeats or fails the run, and removes its lock.
            Thread.currentThread().interrupt();
        }
    }

    private void performAndRecord() throws InterruptedException {
        VolumeRun first = group.members().get(0);
        try {
            perform(first);
            group.forEach(group::succeed);
        } catch (SkepException e) {
            group.forEach(member -> group.fail(member, e));
        } catch (RuntimeException e) {
            LOG.error("the {} of volume {} failed", BackupRuns.noun(first.run()), first.name(), e);
            SkepException cause = SkepException.state("BACKUP_FAILED", "internal error", "see the leader's skepd log");
            group.forEach(member -> group.fail(member, cause));
        }
    }

    private void perform(VolumeRun first) throws InterruptedException {
        VolumeBackupRun run = first.run();
        group.checkNotEnded();
        new RestoreModeRules(first.view()).requireAllowed(run);
        if (run.hasFailover()) {
            new FailoverProcedure(group).run();
        } else if (run.hasRestore()) {
            new SnapshotProcedures(first).restore(run.getRestore());
        } else if (run.hasVerify()) {
            new SnapshotProcedures(first).verify(run.getVerify());
        } else if (run.hasForget()) {
            new SnapshotProcedures(first).forget(run.getForget());
        } else {
            new BackupProcedure(group).run();
        }
    }
}
