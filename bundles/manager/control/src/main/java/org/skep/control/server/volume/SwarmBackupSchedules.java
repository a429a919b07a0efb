package org.skep.control.server.volume;

import java.util.List;

/** The OSGi service of the feature that runs scheduled backups of the whole swarm. */
public interface SwarmBackupSchedules {
    /** Returns the names of the backup targets that have a schedule, for any calling user. */
    List<String> targets();
}
