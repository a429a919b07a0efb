package org.skep.backups.job;

import java.util.List;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.swarm.PluginUsage;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.backups.state.BackupJob;
import org.skep.backups.state.Restore;

/** Reports the schedules, the runs and an unfinished restore. */
@Component
public final class BackupUsage implements PluginUsage {

    private final Swarm swarm;

    @Activate
    public BackupUsage(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public List<Use> uses() {
        SwarmView view = swarm.localView();
        return Stream.of(
                        view.resources(BackupJob.SETTINGS).stream()
                                .map(settings -> settings.value().job().toString()),
                        view.resources(BackupJob.RUN).stream()
                                .map(run -> run.value().job().toString()),
                        Restore.of(view)
                                .filter(restore -> !restore.complete())
                                .map(restore -> "the restore in progress")
                                .stream())
                .flatMap(users -> users)
                .map(user -> new Use("org.skep.backups", user))
                .toList();
    }
}
