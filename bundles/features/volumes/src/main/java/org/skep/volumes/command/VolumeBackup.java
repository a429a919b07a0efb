package org.skep.volumes.command;

import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.control.Control;
import org.skep.control.LeaderStub;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.DeletionRules;
import org.skep.protocol.Names;
import org.skep.protocol.Volume;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.protocol.volume.VolumeBackupRequest;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.shell.commands.completion.VolumeNames;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code volume backup}: backs up a volume now, or changes its backup settings. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("volume backup")
@Needs(Permission.MANAGE_VOLUMES)
@Command(
        name = "backup",
        description = {
            "Back up a volume, or schedule its backups",
            "Prints the ID of the snapshot. With --save or --schedule, stores the settings and starts no backup."
        })
public final class VolumeBackup implements ShellCommand {

    @Parameters(paramLabel = "VOLUME", description = "Volume name", completionCandidates = VolumeNames.class)
    private String reference;

    @Option(
            names = {"-d", "--detach"},
            description = "Exit immediately instead of waiting for the result")
    private boolean detach;

    @Mixin
    private BackupPolicyOptions options = new BackupPolicyOptions();

    @Option(names = "--save", description = "Store the settings, which backups of the whole swarm also use")
    private boolean save;

    @Option(names = "--schedule", paramLabel = "CRON", description = "Back up regularly, such as '0 3 * * *' or @daily")
    private String schedule;

    @Option(names = "--schedule-timezone", paramLabel = "ZONE", description = "Time zone of the schedule (default UTC)")
    private String timezone;

    @Option(names = "--no-schedule", description = "Remove the schedule, its target and its retention")
    private boolean noSchedule;

    @Option(names = "--cancel", description = "Cancel the backup, restore or restore test that is in progress")
    private boolean cancel;

    private final Control control;

    @Activate
    public VolumeBackup(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        checkFlags();
        Volume volume = control.volumes().get(reference);
        VolumeBackupPolicy.Builder stored = volume.getSpec().getBackup().toBuilder();
        VolumeBackupRequest.Builder request =
                VolumeBackupRequest.newBuilder().setReference(volume.getId()).addAllNamed(options.named());
        if (cancel) {
            control.leader().call(leader -> leader.cancelVolumeBackup(LeaderStub.reference(volume.getId())));
        } else if (noSchedule) {
            VolumeBackupPolicy remaining = stored.clearTarget()
                    .clearSchedule()
                    .clearTimezone()
                    .clearKeep()
                    .build();
            if (!remaining.equals(VolumeBackupPolicy.getDefaultInstance())) {
                request.setPolicy(remaining);
            }
            control.leader().call(leader -> leader.setVolumeBackupPolicy(request.build()));
            if (request.hasPolicy()) {
                session.err()
                        .println("These settings remain for backups of the swarm: "
                                + remaining.getAllFields().keySet().stream()
                                        .map(field -> "--" + field.getName())
                                        .collect(Collectors.joining(", "))
                                + ". Change them with --save.");
            }
        } else if (save || schedule != null) {
            stored.setSchedule(schedule == null ? stored.getSchedule() : schedule)
                    .setTimezone(timezone == null ? stored.getTimezone() : timezone);
            VolumeBackupPolicy ofFlags = options.applyTo(VolumeBackupPolicy.newBuilder());
            request.setPolicy(options.applyTo(stored))
                    .setPartialRetention(!ofFlags.getKeep().equals(stored.getKeep()));
            control.leader().call(leader -> leader.setVolumeBackupPolicy(request.build()));
        } else {
            // The stored retention could remove the day's last good snapshot when a user saves damaged data.
            VolumeBackupPolicy requested = options.applyTo(stored.clearKeep());
            // The leader does this too, unless it runs the previous release.
            VolumeBackupPolicy policy =
                    DeletionRules.keepingRetention(volume.getSpec().getBackup(), requested);
            if (!policy.equals(requested)) {
                session.err()
                        .println(
                                "WARNING! The snapshots that the stored retention keeps are not deleted. Use \"volume forget\" to delete snapshots.");
            }
            VolumeBackupRun run = control.leader()
                    .call(leader ->
                            leader.backUpVolume(request.setPolicy(policy).build()));
            return detach ? Outcome.done() : new BackupRunWaiter(control, session, volume).await(run);
        }
        return Outcome.text(Names.of(volume));
    }

    private void checkFlags() {
        if ((cancel || noSchedule) && (cancel == noSchedule || save || schedule != null || options.isSet())) {
            throw SkepException.user(
                    "INVALID_ARGUMENT",
                    (cancel ? "--cancel" : "--no-schedule") + " cannot be combined with other flags",
                    "");
        }
        if (options.requiresSaving() && !save && schedule == null) {
            throw SkepException.user("INVALID_ARGUMENT", "--verify and --exclude require --save or --schedule", "");
        }
        if (save && schedule == null && !options.isSet()) {
            throw SkepException.user(
                    "INVALID_ARGUMENT", "--save requires a setting", "add a flag such as --mode or --verify");
        }
        if (timezone != null && schedule == null) {
            throw SkepException.user("INVALID_ARGUMENT", "--schedule-timezone requires --schedule", "");
        }
        if (schedule != null && schedule.isBlank()) {
            throw SkepException.user("INVALID_ARGUMENT", "--schedule is empty", "--no-schedule removes a schedule");
        }
    }
}
