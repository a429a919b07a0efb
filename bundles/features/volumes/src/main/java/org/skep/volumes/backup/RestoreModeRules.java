package org.skep.volumes.backup;

import org.skep.api.SkepException;
import org.skep.protocol.Cluster;
import org.skep.protocol.volume.SwarmRestoreMode;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.store.View;

/** Limits the backups of a swarm that is being restored, or that is a rehearsal. */
record RestoreModeRules(View view) {

    /** Returns whether schedules and retention are paused. */
    boolean paused() {
        return mode() != SwarmRestoreMode.NOT_RESTORING;
    }

    void requireAllowed(VolumeBackupRun run) {
        if (mode() == SwarmRestoreMode.REHEARSAL && (run.hasBackup() || run.hasForget())) {
            throw SkepException.state(
                    "RESTORE_MODE",
                    "cannot start a " + BackupRuns.noun(run)
                            + ": the swarm is a rehearsal of a restore, which never writes to a backup target",
                    "run the command in the original swarm");
        }
    }

    private SwarmRestoreMode mode() {
        return view.cluster().orElse(Cluster.getDefaultInstance()).getRestoreMode();
    }
}
