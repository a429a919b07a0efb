package org.skep.backups.command;

import java.util.List;
import java.util.Optional;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.api.command.Validatable;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.backups.state.BackupJob;
import org.skep.backups.state.SavedState;
import org.skep.command.support.completion.BackupTargetNames;
import org.skep.command.support.completion.VolumeNames;
import org.skep.control.Control;
import org.skep.control.access.Permission;
import org.skep.protocol.Volume;
import picocli.CommandLine.Option;

/** The flags that select a schedule: the backups of the swarm, their restore tests, or the backups of one volume. */
public final class ScheduleSelection implements Validatable {

    @Option(
            names = "--target",
            paramLabel = "TARGET",
            completionCandidates = BackupTargetNames.class,
            description = "Backup target (default: the target of the newest backup, or the volume's target)")
    private String target = "";

    @Option(names = "--verify", description = "The target's restore tests instead of its backups")
    private boolean verify;

    @Option(
            names = "--volume",
            paramLabel = "VOLUME",
            completionCandidates = VolumeNames.class,
            description = "The backups of one volume instead of the whole swarm")
    private String volume;

    boolean verify() {
        return verify;
    }

    Optional<String> target() {
        return Optional.of(target).filter(name -> !name.isEmpty());
    }

    Optional<Volume> volume(Control control) {
        return Optional.ofNullable(volume).map(reference -> control.volumes().get(reference));
    }

    /** The commands also admit operators, who may change only the schedules of volumes. */
    BackupJob job(Swarm swarm, Session session) throws InterruptedException {
        if (!session.role().includes(Permission.MANAGE_SWARM.role())) {
            throw SkepException.user(
                    ErrorCodes.FORBIDDEN,
                    "cannot change the backup schedules of the swarm: this needs the role admin",
                    "operators can use --volume");
        }
        SwarmView view = swarm.view();
        List<String> scheduled = view.resources(BackupJob.SETTINGS).stream()
                .map(settings -> settings.value().job().target())
                .distinct()
                .toList();
        // Before the first backup, only the schedules name a target.
        String name = target.isEmpty()
                        && scheduled.size() == 1
                        && SavedState.newest(view).isEmpty()
                ? scheduled.get(0)
                : SwarmBackupToTarget.targetName(target, view);
        return new BackupJob(verify ? BackupJob.Kind.VERIFY : BackupJob.Kind.BACKUP, name);
    }

    @Override
    public void validate() {
        if (volume != null && verify) {
            throw SkepException.user(
                    "INVALID_ARGUMENT",
                    "--verify cannot be combined with --volume",
                    "a target's restore test includes all volumes");
        }
    }
}
