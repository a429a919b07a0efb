package org.skep.backups.command;

import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.Validatable;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.backups.coverage.LossReport;
import org.skep.backups.state.BackupJob;
import org.skep.command.support.feature.RetentionOptions;
import org.skep.command.support.volume.VolumeBackupSettings;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.control.schedule.CronSchedule;
import org.skep.control.server.ManagerStore;
import org.skep.protocol.Names;
import org.skep.protocol.Volume;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code backup schedule}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("backup schedule")
@Needs(Permission.MANAGE_VOLUMES)
@Command(
        name = "schedule",
        description = {
            "Schedule the backups of the swarm or of a volume, or the restore tests",
            "Starts no backup. The first schedule of the swarm's backups adds a weekly restore test. Without --volume, requires the role admin."
        })
public final class BackupSchedule implements ShellCommand, Validatable {

    @Recorded
    @Parameters(paramLabel = "CRON", description = "When to run, such as '0 3 * * *' or @daily")
    private String schedule;

    @Recorded
    @Option(names = "--timezone", paramLabel = "ZONE", description = "Time zone of the schedule (default UTC)")
    private Optional<String> timezone = Optional.empty();

    @Mixin
    private ScheduleSelection selection = new ScheduleSelection();

    @Mixin
    private RetentionOptions retention = new RetentionOptions();

    private final Swarm swarm;
    private final ManagerStore store;
    private final Control control;

    @Activate
    public BackupSchedule(@Reference Swarm swarm, @Reference ManagerStore store, @Reference Control control) {
        this.swarm = swarm;
        this.store = store;
        this.control = control;
    }

    @Override
    public void validate() {
        if (schedule.isBlank()) {
            throw SkepException.user(
                    "INVALID_ARGUMENT", "the schedule is empty", "\"backup unschedule\" removes a schedule");
        }
        if (selection.verify() && retention.isSet()) {
            throw SkepException.user(
                    "INVALID_ARGUMENT",
                    "--verify cannot be combined with the --keep flags",
                    "restore tests delete no backups");
        }
        CronSchedule.parse(schedule, timezone.orElse(""));
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        Optional<Volume> volume = selection.volume(control);
        if (volume.isPresent()) {
            new VolumeBackupSettings(selection.target().orElse(null), null, null, null, null, null, null, retention)
                    .save(control, volume.get(), Optional.of(schedule), timezone);
            return Outcome.text(Names.of(volume.get()));
        }
        BackupJob job = selection.job(swarm, session);
        JobSchedule stored = new JobSchedule(swarm, store, job);
        stored.check();
        swarm.update(tx -> stored.set(tx, schedule, timezone, retention));
        SwarmView view = swarm.view();
        return new Outcome.Text(new LossReport(store.localView(), view).jobs());
    }
}
