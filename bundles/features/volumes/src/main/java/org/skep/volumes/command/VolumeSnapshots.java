package org.skep.volumes.command;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.Column;
import org.skep.api.command.CommandName;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.command.support.completion.VolumeNames;
import org.skep.command.support.listing.TableText;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.Times;
import org.skep.protocol.value.HumanDurations;
import org.skep.protocol.volume.Consistency;
import org.skep.protocol.volume.SnapshotSelection;
import org.skep.protocol.volume.VolumeSnapshot;
import org.skep.protocol.volume.VolumeSnapshotList;
import org.skep.protocol.volume.VolumeSnapshotRequest;
import org.skep.rules.volume.DeletionRules;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code volume snapshots}: lists the snapshots in a volume's repository. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("volume snapshots")
@Needs(Permission.READ)
@Command(name = "snapshots", description = "List the backups of a volume")
public final class VolumeSnapshots implements ShellCommand {

    @Parameters(paramLabel = "VOLUME", description = "Volume name", completionCandidates = VolumeNames.class)
    private String reference;

    @Mixin
    private RepositoryOptions repository = new RepositoryOptions();

    @Mixin
    private ListOptions options = new ListOptions();

    private final Control control;

    @Activate
    public VolumeSnapshots(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) {

        List<VolumeSnapshot> snapshots = list(control, reference, repository.selection(control));
        Instant now = Instant.now();
        List<Column<VolumeSnapshot>> columns = List.of(
                Column.of(
                        "ID",
                        "ID",
                        snapshot -> options.noTrunc() ? snapshot.getId() : DeletionRules.shortId(snapshot.getId())),
                Column.of("TIME", "Time", snapshot -> TableText.timestamp(Times.instant(snapshot.getTime()))),
                Column.of("CREATED", "CreatedSince", snapshot -> HumanDurations.ago(snapshot.getTime(), now)),
                Column.of("SERIES", "Series", DeletionRules::series),
                Column.of("CONSISTENT", "Consistent", VolumeSnapshots::consistent),
                Column.of(
                        "SWARM BACKUP", "SwarmBackup", snapshot -> snapshot.getSwarmBackupIdsCount() > 0 ? "yes" : ""));
        return Outcome.table(columns, snapshots, options);
    }

    private static String consistent(VolumeSnapshot snapshot) {
        return switch (snapshot.getConsistency()) {
            case CONSISTENT -> "yes";
            case NOT_CONSISTENT -> "no";
            case CONSISTENCY_UNKNOWN, UNRECOGNIZED -> "unknown";
        };
    }

    /** Describes a snapshot for a prompt. */
    static String describe(VolumeSnapshot snapshot) {
        return DeletionRules.shortId(snapshot.getId()) + " ("
                + HumanDurations.ago(snapshot.getTime(), Instant.now()).toLowerCase(Locale.ROOT) + ", series "
                + DeletionRules.series(snapshot)
                + (snapshot.getConsistency() == Consistency.NOT_CONSISTENT ? ", not consistent)" : ")");
    }

    /** Returns the snapshots in a repository, oldest first. */
    static List<VolumeSnapshot> list(Control control, String volume, SnapshotSelection selection) {
        VolumeSnapshotRequest request = VolumeSnapshotRequest.newBuilder()
                .setReference(volume)
                .setSelection(selection)
                .build();
        return control.leader()
                .list(leader -> leader.listVolumeSnapshots(request), VolumeSnapshotList::getSnapshotsList);
    }
}
