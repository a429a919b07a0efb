package org.skep.control.server.volume;

import java.util.List;
import org.skep.protocol.volume.VolumeBackupPolicy;

/** The OSGi service of the feature that runs scheduled backups of the whole swarm. */
public interface SwarmBackupSchedules {
    /** Returns the target, the expression and the time zone of each schedule, for any calling user. */
    List<VolumeBackupPolicy> schedules();
}
