package org.skep.volumes.node;

import java.io.IOException;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.skep.agent.request.VolumeDirectories;
import org.skep.api.SkepException;

/** Brings the local copies of volumes to one moment, while the tasks that write to the volumes are paused. */
record ConsistentCopier(TaskPauser pauser, VolumeDirectories directories) {
    /** A health check that starts during the pause may write a file. */
    private static final int MAX_ATTEMPTS = 2;

    /** Returns the duration of the pause. */
    Duration complete(List<String> volumes, Duration maxPause) throws IOException, InterruptedException {
        List<BackupCopy> copies = new ArrayList<>();
        for (String volume : volumes) {
            copies.add(new BackupCopy(directories.existing(volume)));
        }
        List<DiskReserve> reserves =
                copies.stream().map(copy -> DiskReserve.of(copy.volume())).toList();
        return pauser.whilePaused(
                directories.writers(volumes),
                maxPause,
                requirePaused -> DiskReserve.guard(reserves, requirePaused, () -> update(copies)));
    }

    /** Only tasks are paused, so the copies count only if no other process has changed a file meanwhile. */
    private static Void update(List<BackupCopy> copies) throws IOException, InterruptedException {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            FileTime start = copies.get(0).now();
            for (BackupCopy copy : copies) {
                copy.update();
            }
            if (isUnchanged(copies, start)) {
                return null;
            }
        }
        throw SkepException.state(
                "PAUSE_FAILED",
                "files changed while the tasks were paused",
                "stop the other containers and processes that write to the volume");
    }

    private static boolean isUnchanged(List<BackupCopy> copies, FileTime since) throws IOException {
        for (BackupCopy copy : copies) {
            if (!new ChangedFiles(copy.volume(), since).isEmpty()) {
                return false;
            }
        }
        return true;
    }
}
