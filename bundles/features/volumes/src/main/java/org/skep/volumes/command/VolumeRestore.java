package org.skep.volumes.command;

import java.util.List;
import java.util.stream.Collectors;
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
import org.skep.command.support.Confirmation;
import org.skep.command.support.completion.BackupTargetNames;
import org.skep.command.support.completion.NodeNames;
import org.skep.command.support.completion.VolumeNames;
import org.skep.command.support.volume.VolumeCopies;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.Names;
import org.skep.protocol.Volume;
import org.skep.protocol.volume.SnapshotSelection;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.protocol.volume.VolumeSnapshot;
import org.skep.protocol.volume.VolumeSnapshotRequest;
import org.skep.rules.volume.DeletionRules;
import org.skep.rules.volume.OldCopies;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code volume restore}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("volume restore")
@Needs(Permission.MANAGE_VOLUMES)
@Command(
        name = "restore",
        description = {"Replace the data of a volume with a backup", "Prompts for confirmation unless --force is given."
        })
public final class VolumeRestore implements ShellCommand {

    @Parameters(paramLabel = "VOLUME", description = "Volume name", completionCandidates = VolumeNames.class)
    private String reference;

    @Option(
            names = "--target",
            paramLabel = "TARGET",
            completionCandidates = BackupTargetNames.class,
            description = "Backup target (default: the volume's target)")
    private String target = "";

    @Mixin
    private DetachOption detach = new DetachOption();

    @Mixin
    private TimeoutOption timeout = new TimeoutOption();

    @Recorded
    @Option(names = "--snapshot", paramLabel = "ID", description = "Snapshot to restore (default: the newest)")
    private String snapshot = "";

    @Option(
            names = "--to",
            paramLabel = "NODE",
            completionCandidates = NodeNames.class,
            description = "Node that receives the data (default: the node with the data)")
    private String node = "";

    @Option(
            names = "--from",
            paramLabel = "VOLUME",
            completionCandidates = VolumeNames.class,
            description = "Restore a backup of another volume")
    private String source = "";

    @Option(
            names = {"-f", "--force"},
            description = "Do not prompt for confirmation")
    private boolean force;

    @Option(
            names = "--overwrite",
            description = "With --force, replace data on the node that is not the volume's current data")
    private boolean overwrite;

    private final Control control;

    @Activate
    public VolumeRestore(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        Volume volume = control.volumes().get(reference);
        SnapshotSelection.Builder selection = SnapshotSelection.newBuilder()
                .setTarget(target)
                .setSourceVolume(source)
                .setSnapshot(snapshot)
                .setNode(node.isEmpty() ? "" : control.nodes().get(node).getId())
                .setOverwrite(overwrite);
        if (!force) {
            confirm(volume, selection, session);
        }
        VolumeBackupRun run = control.leader()
                .call(leader -> leader.restoreVolume(VolumeSnapshotRequest.newBuilder()
                        .setReference(volume.getId())
                        .setSelection(selection)
                        .build()));
        if (detach.isSet()) {
            return Outcome.done();
        }
        Outcome outcome = new BackupRunWaiter(control, session, volume).await(run, timeout);
        OldCopies.describeLeft(control.volumes().get(volume.getId())).ifPresent(session.err()::println);
        return outcome;
    }

    /** Narrows the selection to the snapshot and the data that the prompt names. */
    private void confirm(Volume volume, SnapshotSelection.Builder selection, Session session)
            throws InterruptedException {
        VolumeSnapshot chosen = DeletionRules.selectSnapshot(
                volume,
                VolumeSnapshots.list(control, volume.getId(), selection.build()),
                snapshot.equals("latest") ? "" : snapshot);
        List<VolumeLocation> replaced = new VolumeCopies(control)
                .find(List.of(volume), false).stream()
                        .flatMap(found -> found.getLocationsList().stream())
                        .filter(copy -> node.isEmpty()
                                ? copy.getState() == VolumeLocation.State.CURRENT
                                : copy.getNodeId().equals(selection.getNode()))
                        .toList();
        String warning = "This will replace the data of volume " + Names.of(volume)
                + (node.isEmpty() ? "" : " on node " + node)
                + " with snapshot " + VolumeSnapshots.describe(chosen)
                + ", and restart the tasks that mount the volume."
                + replaced.stream()
                        .map(copy -> VolumeCopies.describe(volume, copy))
                        .collect(Collectors.joining());
        if (!new Confirmation(session).confirm(warning)) {
            throw SkepException.user("CANCELLED", "volume restore has been cancelled", "");
        }
        selection
                .setSnapshot(chosen.getId())
                .setOverwrite(replaced.stream()
                        .anyMatch(copy ->
                                DeletionRules.restoreReplacesOtherData(volume, copy.getNodeId(), copy.getData())));
    }
}
