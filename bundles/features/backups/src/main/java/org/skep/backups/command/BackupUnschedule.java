package org.skep.backups.command;

import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.IfExistsOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.backups.state.BackupJob;
import org.skep.command.support.volume.VolumeBackupSettings;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.control.server.ManagerStore;
import org.skep.protocol.Names;
import org.skep.protocol.Volume;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code backup unschedule}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("backup unschedule")
@Needs(Permission.MANAGE_VOLUMES)
@Command(
        name = "unschedule",
        description = {
            "Remove a schedule of backups or restore tests",
            "The backups are kept. Without --volume, requires the role admin."
        })
public final class BackupUnschedule implements ShellCommand {

    @Mixin
    private ScheduleSelection selection = new ScheduleSelection();

    @Mixin
    private IfExistsOption ifExists = new IfExistsOption();

    private final Swarm swarm;
    private final ManagerStore store;
    private final Control control;

    @Activate
    public BackupUnschedule(@Reference Swarm swarm, @Reference ManagerStore store, @Reference Control control) {
        this.swarm = swarm;
        this.store = store;
        this.control = control;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        Optional<Volume> volume = selection.volume(control);
        if (volume.isEmpty() && selection.target().isEmpty() && ifExists.isSet()) {
            SwarmView view = swarm.view();
            if (view.resources(BackupJob.SETTINGS).isEmpty()
                    && view.resources(BackupJob.RESULT).isEmpty()) {
                return Outcome.done();
            }
        }
        return volume.isPresent()
                ? unschedule(volume.get(), session)
                : new JobSchedule(swarm, store, selection.job(swarm, session)).remove(ifExists.isSet());
    }

    private Outcome unschedule(Volume volume, Session session) {
        String stored = volume.getSpec().getBackup().getTarget();
        if (!stored.isEmpty() && selection.target().orElse(stored).equals(stored)) {
            VolumeBackupSettings.unschedule(control, volume, session);
            return Outcome.text(Names.of(volume));
        }
        if (ifExists.isSet()) {
            return Outcome.done();
        }
        throw SkepException.user(
                ErrorCodes.NOT_FOUND,
                "volume " + Names.of(volume) + " has no schedule"
                        + selection
                                .target()
                                .map(target -> " for target " + target)
                                .orElse(""),
                "\"volume inspect\" shows the backup settings");
    }
}
