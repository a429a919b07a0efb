package org.skep.control;

import java.util.List;
import org.skep.protocol.revision.Requester;
import org.skep.protocol.stack.StackChange;
import org.skep.store.backup.Backup;

/** Creates and restores backups of the swarm. */
public interface Backups {

    /**
     * Takes a snapshot of the swarm's state, including its secrets and the CA's private key.
     *
     * @param host the host name of this node
     * @param version the Skep version of this node
     */
    Backup take(String host, String version);

    /**
     * Atomically restores the services, networks, volumes, secrets and configs of a backup of this swarm. Objects are
     * matched by name. Objects that were created after the backup are kept.
     *
     * @param dryRun true to report the changes without making them
     * @throws org.skep.api.SkepException {@code OTHER_SWARM} if the backup is from a different swarm, or the error of
     *     an object that cannot be restored
     */
    List<StackChange> restore(Backup backup, boolean dryRun, Requester by);

    /**
     * Like {@link #restore}, for one stack. Also removes the stack's newer services, and makes each volume that has a
     * pending restore in the backup wait for that restore.
     */
    List<StackChange> restoreStack(String stack, Backup backup, boolean dryRun, Requester by);
}
