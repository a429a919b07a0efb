package org.skep.volumes.command;

import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.DetachOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.TimeoutOption;
import org.skep.api.command.Validatable;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.control.schedule.CronSchedule;
import org.skep.protocol.DeletionRules;
import org.skep.protocol.Names;
import org.skep.protocol.Volume;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.protocol.volume.VolumeBackupRequest;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.shell.commands.completion.VolumeNames;
import org.skep.shell.commands.volume.VolumeBackupSettings;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code volume backup}: backs up a volume now. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("volume backup")
@Needs(Permission.MANAGE_VOLUMES)
@Command(
        name = "backup",
        description = {
            "Back up a volume now",
            "Prints the ID of the snapshot. To store settings, use \"volume update\" and \"backup schedule\"."
        })
public final class VolumeBackup implements ShellCommand, Validatable {

    @Parameters(paramLabel = "VOLUME", description = "Volume name", completionCandidates = VolumeNames.class)
    private String reference;

    @Mixin
    private DetachOption detach = new DetachOption();

    @Mixin
    private BackupPolicyOptions options = new BackupPolicyOptions();

    // The hidden flags are the earlier forms of "volume update", "volume cancel", "backup schedule" and "backup
    // unschedule".
    @Option(names = "--save", hidden = true)
    private boolean save;

    @Recorded
    @Option(names = "--schedule", paramLabel = "CRON", hidden = true)
    private String schedule;

    @Recorded
    @Option(names = "--schedule-timezone", paramLabel = "ZONE", hidden = true)
    private String timezone;

    @Option(names = "--no-schedule", hidden = true)
    private boolean noSchedule;

    @Option(names = "--cancel", hidden = true)
    private boolean cancel;

    private final Control control;

    @Activate
    public VolumeBackup(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        VolumeBackupSettings settings = options.settings();

        Volume volume = control.volumes().get(reference);
        if (cancel) {
            VolumeCancel.cancel(control, volume);
        } else if (noSchedule) {
            VolumeBackupSettings.unschedule(control, volume, session);
        } else if (save || schedule != null) {
            settings.save(control, volume, Optional.ofNullable(schedule), Optional.ofNullable(timezone));
        } else {
            // The stored retention could remove the day's last good snapshot when a user saves damaged data.
            VolumeBackupPolicy requested =
                    settings.applyTo(volume.getSpec().getBackup().toBuilder().clearKeep());
            if (!DeletionRules.keepingRetention(volume.getSpec().getBackup(), requested)
                    .equals(requested)) {
                session.err()
                        .println(
                                "WARNING! The snapshots that the stored retention keeps are not deleted. Use \"volume forget\" to delete snapshots.");
            }
            VolumeBackupRun run = control.leader()
                    .call(leader -> leader.backUpVolume(VolumeBackupRequest.newBuilder()
                            .setReference(volume.getId())
                            .addAllNamed(settings.named())
                            .setPolicy(requested)
                            .build()));
            // The --timeout of this command limits the backup itself, so the wait needs no limit.
            return detach.isSet()
                    ? Outcome.done()
                    : new BackupRunWaiter(control, session, volume).await(run, new TimeoutOption());
        }
        return Outcome.text(Names.of(volume));
    }

    @Override
    public void validate() {
        VolumeBackupSettings settings = options.settings();
        if ((cancel || noSchedule) && (cancel == noSchedule || save || schedule != null || settings.isSet())) {
            throw SkepException.user(
                    "INVALID_ARGUMENT",
                    (cancel ? "--cancel" : "--no-schedule") + " cannot be combined with other flags",
                    "");
        }
        if ((settings.verify() != null || settings.exclude() != null) && !save && schedule == null) {
            throw SkepException.user("INVALID_ARGUMENT", "--verify and --exclude require --save or --schedule", "");
        }
        if (save && schedule == null && !settings.isSet()) {
            throw SkepException.user(
                    "INVALID_ARGUMENT", "--save requires a setting", "add a flag such as --mode or --verify");
        }
        if (timezone != null && schedule == null) {
            throw SkepException.user("INVALID_ARGUMENT", "--schedule-timezone requires --schedule", "");
        }
        if (schedule != null && schedule.isBlank()) {
            throw SkepException.user(
                    "INVALID_ARGUMENT", "--schedule is empty", "\"backup unschedule\" removes a schedule");
        }
        if (schedule != null) {
            CronSchedule.parse(schedule, timezone == null ? "" : timezone);
        }
        settings.applyTo(VolumeBackupPolicy.newBuilder());
    }
}
