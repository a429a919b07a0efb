package org.skep.shell.commands.volume;

import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.Validatable;
import org.skep.command.support.completion.BackupTargetNames;
import org.skep.command.support.completion.NodeNames;
import org.skep.command.support.completion.VolumeNames;
import org.skep.command.support.feature.RetentionOptions;
import org.skep.command.support.value.DurationConverter;
import org.skep.command.support.volume.VolumeBackupSettings;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.Names;
import org.skep.protocol.Volume;
import org.skep.protocol.control.UpdateVolumeRequest;
import org.skep.protocol.volume.RelocatePolicy;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.rules.volume.OldCopies;
import org.skep.shell.commands.completion.ServiceNames;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code volume update}: changes the relocation policy, the backup settings, or the data that tasks use. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("volume update")
@Needs(Permission.MANAGE_VOLUMES)
@Command(name = "update", description = "Update a volume")
public final class VolumeUpdate implements ShellCommand, Validatable {
    @Parameters(
            paramLabel = "VOLUME",
            description = "Volume name, or host path of a bind mount",
            completionCandidates = VolumeNames.class)
    private String reference;

    @Option(
            names = "--relocate",
            paramLabel = "POLICY",
            converter = RelocateConverter.class,
            description = RelocateConverter.DESCRIPTION)
    private RelocatePolicy relocate;

    @Recorded
    @Option(
            names = "--restore-after",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "How long the node must be down before the policy restore applies (default 5m)")
    private com.google.protobuf.Duration restoreAfter;

    @Option(
            names = "--start-empty",
            description = "Let the waiting task start on another node, without the data; the data is not deleted")
    private boolean startEmpty;

    @Option(
            names = "--use-node",
            paramLabel = "NODE",
            completionCandidates = NodeNames.class,
            description = "Use the data that this node has, and restart the tasks there")
    private String node;

    @Option(
            names = "--service",
            paramLabel = "SERVICE",
            completionCandidates = ServiceNames.class,
            description = "Apply --use-node or --start-empty only to this service's own data")
    private String service;

    @Option(
            names = "--shared-writers",
            description = "Let services with the same image write to the volume at the same path")
    private Boolean sharedWriters;

    @Option(
            names = "--backup-target",
            paramLabel = "TARGET",
            completionCandidates = BackupTargetNames.class,
            description = "Target of the volume's own backups")
    private String backupTarget;

    @Recorded
    @Option(
            names = "--backup-mode",
            paramLabel = "MODE",
            description = "What happens to the volume's tasks: 'pause' briefly, 'stop' during a backup, or stay 'live'")
    private String backupMode;

    @Option(
            names = "--backup-before",
            paramLabel = "COMMAND",
            description = "Shell command to run in the volume's task before a backup, such as a dump; '' for none")
    private String backupBefore;

    @Option(
            names = "--backup-verify",
            paramLabel = "COMMAND",
            description = "Shell command that must succeed on a restored copy in a restore test; '' for none")
    private String backupVerify;

    @Recorded
    @Option(
            names = "--backup-timeout",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "Time limit of a backup (default 1h in mode stop, otherwise 24h)")
    private com.google.protobuf.Duration backupTimeout;

    @Recorded
    @Option(
            names = "--backup-max-pause",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "Time limit of the pause in a backup (default 10s)")
    private com.google.protobuf.Duration backupMaxPause;

    @Option(names = "--backup-exclude", description = "Leave the volume out of backups of the whole swarm")
    private Boolean backupExclude;

    @Spec
    private CommandSpec command;

    private final Control control;

    @Activate
    public VolumeUpdate(@Reference Control control) {
        this.control = control;
    }

    @Override
    public void validate() {
        if (startEmpty && node != null) {
            throw new ParameterException(command.commandLine(), "--start-empty conflicts with --use-node");
        }
        if (service != null && !startEmpty && node == null) {
            throw new ParameterException(command.commandLine(), "--service requires --use-node or --start-empty");
        }
        if (!changesRecord() && !backupSettings().isSet()) {
            throw new ParameterException(
                    command.commandLine(),
                    "specify --relocate, --start-empty, --use-node, --shared-writers or a --backup flag");
        }
        backupSettings().applyTo(VolumeBackupPolicy.newBuilder());
    }

    @Override
    public Outcome run(Session session) {
        VolumeBackupSettings backup = backupSettings();

        if (backup.isSet()) {
            Volume volume = control.volumes().get(reference);
            backup.save(control, volume, Optional.empty(), Optional.empty());
            if (!changesRecord()) {
                return Outcome.text(Names.of(volume));
            }
        }
        UpdateVolumeRequest.Builder request = UpdateVolumeRequest.newBuilder().setReference(reference);
        Optional.ofNullable(relocate).ifPresent(request::setRelocate);
        Optional.ofNullable(restoreAfter).ifPresent(request::setRestoreAfter);
        Optional.ofNullable(node).ifPresent(request::setUseNode);
        Optional.ofNullable(service).ifPresent(request::setService);
        Optional.ofNullable(sharedWriters).ifPresent(request::setSharedWriters);
        if (startEmpty) {
            request.setStartEmpty(true);
        }
        Volume updated = control.leader().call(leader -> leader.updateVolume(request.build()));
        if (startEmpty || node != null) {
            OldCopies.describeLeft(updated).ifPresent(session.err()::println);
        }
        return Outcome.text(Names.of(updated));
    }

    private boolean changesRecord() {
        return startEmpty || node != null || relocate != null || restoreAfter != null || sharedWriters != null;
    }

    private VolumeBackupSettings backupSettings() {
        return new VolumeBackupSettings(
                backupTarget,
                backupMode,
                backupBefore,
                backupTimeout,
                backupMaxPause,
                backupVerify,
                backupExclude,
                new RetentionOptions());
    }
}
