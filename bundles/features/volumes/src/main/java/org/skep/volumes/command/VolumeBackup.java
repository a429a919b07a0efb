package org.skep.volumes.command;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.DetachOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.TimeoutOption;
import org.skep.api.command.Validatable;
import org.skep.command.support.completion.VolumeNames;
import org.skep.command.support.volume.VolumeBackupSettings;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.Volume;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.protocol.volume.VolumeBackupRequest;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.rules.volume.DeletionRules;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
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

    private final Control control;

    @Activate
    public VolumeBackup(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        VolumeBackupSettings settings = options.settings();

        Volume volume = control.volumes().get(reference);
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

    @Override
    public void validate() {
        options.settings().applyTo(VolumeBackupPolicy.newBuilder());
    }
}
