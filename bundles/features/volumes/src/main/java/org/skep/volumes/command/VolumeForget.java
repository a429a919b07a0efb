package org.skep.volumes.command;

import java.util.List;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.TimeoutOption;
import org.skep.api.command.Validatable;
import org.skep.command.support.Confirmation;
import org.skep.command.support.completion.VolumeNames;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.Names;
import org.skep.protocol.Volume;
import org.skep.protocol.volume.ForgetSnapshotsRequest;
import org.skep.protocol.volume.SnapshotSelection;
import org.skep.protocol.volume.VolumeSnapshot;
import org.skep.rules.volume.DeletionRules;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code volume forget}: deletes snapshots that the user names. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("volume forget")
@Needs(Permission.MANAGE_SWARM)
@Command(
        name = "forget",
        description = {"Delete backups of a volume", "Prompts for confirmation unless --force is given."})
public final class VolumeForget implements ShellCommand, Validatable {

    @Parameters(
            index = "0",
            paramLabel = "VOLUME",
            description = "Volume name",
            completionCandidates = VolumeNames.class)
    private String reference;

    @Recorded
    @Parameters(index = "1..*", paramLabel = "SNAPSHOT", description = "Snapshot IDs")
    private List<String> ids = List.of();

    @Recorded
    @Option(names = "--series", paramLabel = "SERIES", description = "Delete all snapshots of this series")
    private String series;

    @Mixin
    private RepositoryOptions repository = new RepositoryOptions();

    @Option(
            names = {"-f", "--force"},
            description = "Do not prompt for confirmation")
    private boolean force;

    @Mixin
    private TimeoutOption timeout = new TimeoutOption();

    private final Control control;

    @Activate
    public VolumeForget(@Reference Control control) {
        this.control = control;
    }

    @Override
    public void validate() {
        if (ids.isEmpty() == (series == null)) {
            throw SkepException.user(
                    "INVALID_ARGUMENT", "specify either snapshots or --series", "\"volume snapshots\" lists both");
        }
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        Volume volume = control.volumes().get(reference);
        SnapshotSelection selection = repository.selection(control);
        List<VolumeSnapshot> chosen = choose(VolumeSnapshots.list(control, volume.getId(), selection));
        String warning = "This will delete these snapshots of volume " + Names.of(volume) + "."
                + chosen.stream()
                        .map(snapshot -> "\n  " + VolumeSnapshots.describe(snapshot))
                        .collect(Collectors.joining());
        chosen.stream()
                .filter(snapshot -> snapshot.getSwarmBackupIdsCount() > 0)
                .forEach(snapshot -> session.err()
                        .println("WARNING! A backup of the swarm needs snapshot "
                                + DeletionRules.shortId(snapshot.getId()) + " to restore the volume."));
        if (!force && !new Confirmation(session).confirm(warning)) {
            throw SkepException.user("CANCELLED", "volume forget has been cancelled", "");
        }
        List<String> chosenIds = chosen.stream().map(VolumeSnapshot::getId).toList();
        ForgetSnapshotsRequest.Builder request =
                ForgetSnapshotsRequest.newBuilder().setReference(volume.getId());
        request.getDeletionBuilder().setRepository(selection).addAllSnapshotIds(chosenIds);
        new BackupRunWaiter(control, session, volume)
                .await(control.leader().call(leader -> leader.forgetVolumeSnapshots(request.build())), timeout);
        return new Outcome.Text(chosenIds.stream().map(DeletionRules::shortId).toList());
    }

    private List<VolumeSnapshot> choose(List<VolumeSnapshot> all) {
        if (series == null) {
            return ids.stream()
                    .map(id -> DeletionRules.findSnapshot(all, id))
                    .distinct()
                    .toList();
        }
        List<VolumeSnapshot> chosen = all.stream()
                .filter(snapshot -> DeletionRules.series(snapshot).equals(series))
                .toList();
        if (chosen.isEmpty()) {
            throw SkepException.state(
                    ErrorCodes.NOT_FOUND,
                    "the repository has no series " + series,
                    "\"volume snapshots\" lists the series");
        }
        return chosen;
    }
}
