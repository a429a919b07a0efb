package org.skep.backups.coverage;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.swarm.Resource;
import org.skep.api.swarm.Swarm;
import org.skep.backups.state.BackupJob;
import org.skep.control.access.Principal;
import org.skep.control.server.volume.SwarmBackupSchedules;
import org.skep.protocol.volume.VolumeBackupPolicy;

/** Reports the scheduled backups of the swarm to the data table and the policy {@code restore}. */
@Component
public final class ScheduledTargets implements SwarmBackupSchedules {

    private final Swarm swarm;

    @Activate
    public ScheduledTargets(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public List<VolumeBackupPolicy> schedules() {
        return Principal.DAEMON.get(() -> swarm.localView().resources(BackupJob.SETTINGS).stream()
                .map(Resource::value)
                .filter(settings -> settings.job().kind() == BackupJob.Kind.BACKUP)
                .map(settings -> settings.policy().toBuilder()
                        .setTarget(settings.job().target())
                        .setTimezone(settings.timezone())
                        .build())
                .toList());
    }
}
