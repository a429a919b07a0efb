package org.skep.backups.command;

import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.api.command.Column;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.backups.coverage.BackupInspector;
import org.skep.backups.coverage.LossReport;
import org.skep.backups.node.NodeDisk;
import org.skep.backups.state.BackupJob;
import org.skep.backups.state.SavedState;
import org.skep.command.support.feature.TargetBackupOptions;
import org.skep.command.support.feature.TargetBackups;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.volume.BackupTargets;
import org.skep.protocol.Times;
import org.skep.protocol.volume.Consistency;
import org.skep.protocol.volume.VolumeSnapshot;
import org.skep.rules.volume.DeletionRules;

/** {@code swarm backup --target}, and the code of {@code backup status} and {@code backup ls}. */
@Component(service = {TargetBackups.class, SwarmBackupToTarget.class})
public final class SwarmBackupToTarget implements TargetBackups {

    private static final List<Column<LossReport.Line>> STATUS_COLUMNS = List.of(
            Column.of("DATA", "Data", LossReport.Line::data),
            Column.of("LOST IF ALL HOSTS FAIL NOW", "Loss", LossReport.Line::loss),
            Column.of("DETAILS", "Details", LossReport.Line::details));

    private final Swarm swarm;
    private final ManagerStore store;
    private final NodeDisk disk;
    private final BackupInspector inspector;

    @Activate
    public SwarmBackupToTarget(
            @Reference Swarm swarm,
            @Reference ManagerStore store,
            @Reference NodeDisk disk,
            @Reference BackupInspector inspector) {
        this.swarm = swarm;
        this.store = store;
        this.disk = disk;
        this.inspector = inspector;
    }

    @Override
    public Outcome run(TargetBackupOptions options, Session session) throws InterruptedException {
        BackupJob job = new BackupJob(BackupJob.Kind.BACKUP, targetName(options.target(), swarm.view()));
        return new JobRequest(swarm, store, job, options.detach(), options.timeout()).run(options.retention(), session);
    }

    LossReport report() throws InterruptedException {
        SwarmView view = swarm.view();
        return new LossReport(store.localView(), view, inspector.inspect(store.localView(), view));
    }

    Outcome list(String target, ListOptions options) throws InterruptedException {
        String name = targetName(target, swarm.view());
        return list(disk.target(new BackupTargets(store.localView()).get(name)).backups(), options);
    }

    /** The default is the target of the newest backup. */
    static String targetName(String requested, SwarmView view) {
        return requested.isEmpty()
                ? SavedState.newest(view)
                        .map(SavedState::target)
                        .orElseThrow(() -> SkepException.user(
                                "INVALID_ARGUMENT",
                                "the swarm has no backup in a target",
                                "specify a target with --target"))
                : requested;
    }

    static Outcome status(LossReport report) {
        Outcome table = Outcome.table(STATUS_COLUMNS, report.lines(), new ListOptions());
        return new Outcome.Several(List.of(table, Outcome.text(""), new Outcome.Text(report.jobs())), List.of());
    }

    static Outcome list(List<VolumeSnapshot> backups, ListOptions options) {
        List<Column<VolumeSnapshot>> columns = List.of(
                Column.of(
                        "ID",
                        "ID",
                        backup -> options.noTrunc() ? backup.getId() : DeletionRules.shortId(backup.getId())),
                Column.of(
                        "FINISHED",
                        "Time",
                        backup -> Times.instant(backup.getTime())
                                .truncatedTo(ChronoUnit.SECONDS)
                                .toString()),
                Column.of("SWARM", "Swarm", VolumeSnapshot::getSeries),
                Column.of("PROBLEM", "Problem", SwarmBackupToTarget::problem));
        return Outcome.table(columns, backups, options);
    }

    private static String problem(VolumeSnapshot backup) {
        List<String> problems = new ArrayList<>();
        if (backup.getLacksVolumes()) {
            problems.add("some volumes were not saved");
        }
        if (backup.getConsistency() == Consistency.NOT_CONSISTENT) {
            problems.add("some snapshots are not consistent");
        }
        return String.join("; ", problems);
    }
}
