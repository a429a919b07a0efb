package org.skep.command.support.feature;

import org.skep.api.command.Outcome;
import org.skep.api.command.Session;

/** Runs {@code swarm backup} for backup targets. */
public interface TargetBackups {

    Outcome run(TargetBackupOptions options, Session session) throws InterruptedException;
}
