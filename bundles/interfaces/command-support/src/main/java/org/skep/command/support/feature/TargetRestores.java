package org.skep.command.support.feature;

import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.backup.file.Backup;

/** Runs {@code swarm restore} for backup targets. */
public interface TargetRestores {

    /** Makes this node the first manager of the restored swarm. */
    interface SwarmCreator {
        void create(Backup state) throws InterruptedException;
    }

    /** @param passwordFile empty to prompt, or to read standard input */
    record Request(TargetRestoreOptions options, String passwordFile, boolean dryRun, boolean force) {}

    Outcome run(Request request, SwarmCreator creator, Session session) throws InterruptedException;
}
