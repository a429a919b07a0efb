package org.skep.backups.coverage;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.alert.Condition;
import org.skep.api.alert.ConditionSource;
import org.skep.api.alert.Severity;
import org.skep.api.swarm.Resource;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.api.text.FailureText;
import org.skep.backups.state.BackupJob;
import org.skep.backups.state.ExistingData;
import org.skep.backups.state.Restore;
import org.skep.control.server.ManagerStore;
import org.skep.protocol.Names;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.store.TableIndex;
import org.skep.store.View;

/** Reports failed and overdue backups and restore tests, and the volumes that a restore has left to the user. */
@Component
public final class SwarmBackupConditions implements ConditionSource {

    private static final Duration MAX_DELAY = Duration.ofHours(6);

    /** After an outage, the leader needs a moment to start the runs that became due. */
    private static final Duration OVERDUE_DELAY = Duration.ofMinutes(1);

    /** A retention can delete a snapshot during an inspection, which the next inspection corrects. */
    private static final Duration MISSING_DELAY = Duration.ofMinutes(2);

    private static final Duration STALL_DELAY = Duration.ofHours(1);
    private static final Duration RESTORE_DELAY = Duration.ofHours(1);

    private static final TableIndex<Volume> AFFECTED_VOLUMES = TableIndex.matching(volume -> volume.hasPendingRestore()
            || !VolumeLocations.inState(volume, VolumeLocation.State.OUTDATED).isEmpty());

    private final Swarm swarm;
    private final Supplier<View> state;

    @Activate
    public SwarmBackupConditions(@Reference Swarm swarm, @Reference ManagerStore store) {
        this(swarm, store::localView);
    }

    public SwarmBackupConditions(Swarm swarm, Supplier<View> state) {
        this.swarm = swarm;
        this.state = state;
    }

    @Override
    public String name() {
        return "swarm-backups";
    }

    @Override
    public List<Condition> conditions() {
        SwarmView view = swarm.localView();
        List<Condition> conditions = new ArrayList<>();
        view.resources(BackupJob.RESULT).stream()
                .map(Resource::value)
                .filter(BackupJob.Result::failed)
                .forEach(result -> conditions.add(of(
                        result.job(),
                        "failed",
                        result.job() + " failed: " + FailureText.describe(result.failure(), "backup status"),
                        Duration.ZERO)));
        dueTimes(view).forEach((job, due) -> {
            if (swarm.now().isAfter(due.plus(MAX_DELAY))) {
                conditions.add(of(
                        job,
                        "overdue",
                        job + " was due at " + LossReport.time(due) + " and has not finished",
                        OVERDUE_DELAY));
            }
        });
        view.resources(BackupJob.RUN).stream()
                .map(Resource::value)
                .filter(BackupJob.Run::isReplaceable)
                .forEach(run -> conditions.add(of(
                        run.job(),
                        "stalled",
                        run.job() + " is incomplete: " + FailureText.describe(run.step(), "backup status"),
                        STALL_DELAY)));
        Findings.stored(view).problems().values().stream()
                .filter(Findings.Problem::missing)
                .findFirst()
                .ifPresent(problem -> conditions.add(warning(
                        "backup-missing",
                        "swarm",
                        "A backup cannot be restored: " + problem.message(),
                        MISSING_DELAY)));
        for (Volume volume : state.get().volumes().by(AFFECTED_VOLUMES).stream().toList()) {
            String name = Names.of(volume);
            if (volume.hasPendingRestore()) {
                conditions.add(warning(
                        "restore-incomplete",
                        name,
                        "The tasks of volume " + name + " wait for a restore; \"service ps\" shows the cause",
                        RESTORE_DELAY));
            }
            keptData(view, volume)
                    .ifPresent(summary -> conditions.add(warning("volume-newer-data", name, summary, Duration.ZERO)));
        }
        return conditions;
    }

    private static Map<BackupJob, Instant> dueTimes(SwarmView view) {
        Map<BackupJob, Instant> due = new HashMap<>();
        if (Restore.allowsSchedules(view)) {
            view.resources(BackupJob.SETTINGS)
                    .forEach(settings ->
                            due.put(settings.value().job(), settings.value().nextDue()));
        }
        view.resources(BackupJob.RUN)
                .forEach(run -> due.put(run.value().job(), run.value().queuedAt()));
        return due;
    }

    private static Optional<String> keptData(SwarmView view, Volume volume) {
        return VolumeLocations.inState(volume, VolumeLocation.State.OUTDATED).stream()
                .filter(copy -> view.node(copy.getNodeId()).isPresent()
                        && view.get(ExistingData.TYPE, copy.getNodeId())
                                .filter(data -> data.volumeIds().contains(volume.getId()))
                                .isPresent())
                .map(VolumeLocations::nodeName)
                .findFirst()
                .map(node -> "Node " + node + " has data of volume " + Names.of(volume)
                        + " that may be newer than the backup; to use that data, run \"volume update "
                        + Names.of(volume) + " --use-node " + node + "\"");
    }

    private static Condition of(BackupJob job, String state, String summary, Duration delay) {
        return warning(
                (job.kind() == BackupJob.Kind.BACKUP ? "swarm-backup-" : "restore-test-") + state,
                job.target(),
                "The " + summary,
                delay);
    }

    private static Condition warning(String type, String subject, String summary, Duration delay) {
        return new Condition(type, subject, Optional.empty(), Severity.WARNING, summary, delay);
    }
}
