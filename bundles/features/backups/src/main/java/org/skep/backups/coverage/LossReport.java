package org.skep.backups.coverage;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.skep.api.monitor.Cell;
import org.skep.api.swarm.RestoreMode;
import org.skep.api.swarm.SwarmView;
import org.skep.backups.state.BackupJob;
import org.skep.backups.state.SavedState;
import org.skep.backups.state.SavedVolume;
import org.skep.control.server.volume.BackupTargets;
import org.skep.protocol.Names;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.value.DecimalSize;
import org.skep.protocol.volume.Consistency;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.store.View;

/** What would be lost if all hosts failed now, and the newest backup was restored. */
public record LossReport(View state, SwarmView plugin, Findings findings) {

    private static final String STATE = "state, images and plug-ins";
    private static final String CHANGES_SINCE = "Changes since ";

    /** Uses the findings of the leader's last inspection. */
    public LossReport(View state, SwarmView plugin) {
        this(state, plugin, Findings.stored(plugin));
    }

    public record Line(String data, Cell.State health, String loss, String details) {

        boolean lacksBackup() {
            return health == Cell.State.BAD && !loss.startsWith(CHANGES_SINCE);
        }
    }

    public List<Line> lines() {
        Optional<SavedState> recorded = SavedState.newest(plugin);
        Optional<Findings.Problem> problem = recorded.map(Findings::key).flatMap(findings::problem);
        Optional<Findings.Contents> backup = problem.filter(Findings.Problem::missing)
                        .isPresent()
                ? findings.fallback()
                : recorded.map(saved -> new Findings.Contents(saved, SavedVolume.inTarget(plugin, saved.target())));
        DataInventory inventory = new DataInventory(state);
        List<Line> lines = new ArrayList<>();
        lines.add(stateLine(backup.map(Findings.Contents::state), problem));
        inventory.included().forEach(volume -> lines.add(volumeLine(volume, backup)));
        inventory
                .uncovered()
                .forEach(data -> lines.add(new Line(data.name(), Cell.State.IDLE, "Not covered", data.reason())));
        return lines;
    }

    private Line stateLine(Optional<SavedState> backup, Optional<Findings.Problem> problem) {
        if (problem.isPresent()) {
            return backup.filter(earlier -> problem.get().missing())
                    .map(earlier -> saved(STATE, earlier.time(), problem.get().message(), true))
                    .orElse(lost(STATE, problem.get()));
        }
        return backup.map(saved -> saved(
                        STATE,
                        saved.time(),
                        describe(saved) + (hasFailed(saved.target()) ? "; the last backup or restore test FAILED" : ""),
                        hasFailed(saved.target())))
                .orElse(new Line(
                        STATE,
                        Cell.State.BAD,
                        "Everything",
                        "run \"swarm backup --target NAME\" and \"backup schedule @daily\""));
    }

    private Line volumeLine(Volume volume, Optional<Findings.Contents> backup) {
        String name = "volume " + Names.of(volume);
        Optional<SavedVolume> snapshot = backup.stream()
                .flatMap(contents -> contents.volumes().stream())
                .filter(saved -> saved.volumeId().equals(volume.getId()))
                .findFirst();
        Optional<Findings.Problem> problem = snapshot.map(SavedVolume::snapshot).flatMap(findings::problem);
        String target = snapshot.map(SavedVolume::target)
                .orElse(volume.getBackup().getLastBackup().getBackup().getTarget());
        // A snapshot can be listed although its data is damaged, and later snapshots share that data.
        Optional<String> failedTest =
                plugin.get(BackupJob.RESULT, new BackupJob(BackupJob.Kind.VERIFY, target).key()).stream()
                        .flatMap(result -> result.problems().stream())
                        .filter(failure -> problem.isEmpty() && failure.startsWith(name + ": "))
                        .findFirst();
        if (failedTest.isPresent()) {
            return new Line(
                    name,
                    Cell.State.BAD,
                    "Unknown",
                    "the last restore test failed" + failedTest.get().substring(name.length()));
        }
        if (snapshot.isPresent() && problem.isEmpty()) {
            Optional<String> warning = new DataInventory(state).databaseWarning(volume);
            Instant time = snapshot.get().time();
            return saved(
                    name,
                    time,
                    mark(snapshot.get().inconsistent())
                            + warning.orElse(DecimalSize.print(snapshot.get().sizeBytes())),
                    warning.isPresent()
                            || snapshot.get().inconsistent()
                                    && volume.getSpec().getBackup().getMode() != VolumeBackupPolicy.Mode.LIVE
                            || time.isBefore(backup.orElseThrow().state().time()));
        }
        VolumeBackupRun own = volume.getBackup().getLastBackup();
        Optional<Findings.Problem> ownProblem = findings.problem(own.getSnapshotId());
        if (own.hasFinishedAt() && ownProblem.isEmpty() && problem.stream().allMatch(Findings.Problem::missing)) {
            return saved(
                    name,
                    Times.instant(own.getQueuedAt()),
                    mark(own.getConsistency() == Consistency.NOT_CONSISTENT)
                            + "requires \"volume restore\" from target "
                            + own.getBackup().getTarget(),
                    true);
        }
        return problem.or(() -> ownProblem)
                .map(found -> lost(name, found))
                .orElse(new Line(name, Cell.State.BAD, "Everything", "not in a backup yet"));
    }

    private static String mark(boolean inconsistent) {
        return inconsistent ? "not consistent; " : "";
    }

    private static Line lost(String name, Findings.Problem problem) {
        return new Line(name, Cell.State.BAD, problem.missing() ? "Everything" : "Unknown", problem.message());
    }

    /** A failed restore test means that more than the changes may be lost. */
    private boolean hasFailed(String target) {
        return Stream.of(BackupJob.Kind.values())
                .flatMap(kind -> plugin.get(BackupJob.RESULT, new BackupJob(kind, target).key()).stream())
                .anyMatch(BackupJob.Result::failed);
    }

    private static Line saved(String name, Instant time, String details, boolean doubtful) {
        return new Line(name, doubtful ? Cell.State.BAD : Cell.State.GOOD, CHANGES_SINCE + time(time), details);
    }

    private static String describe(SavedState saved) {
        return "in target " + saved.target()
                + (saved.repository().startsWith("/") ? ", if " + saved.repository() + " outlives the hosts" : "");
    }

    /** Returns the jobs that have a schedule, a run or a result, and the restore test of the newest backup. */
    public Set<BackupJob> knownJobs() {
        Set<BackupJob> jobs = new TreeSet<>(Comparator.comparing(BackupJob::key));
        plugin.resources(BackupJob.SETTINGS)
                .forEach(settings -> jobs.add(settings.value().job()));
        plugin.resources(BackupJob.RUN).forEach(run -> jobs.add(run.value().job()));
        plugin.resources(BackupJob.RESULT)
                .forEach(result -> jobs.add(result.value().job()));
        SavedState.newest(plugin).ifPresent(saved -> jobs.add(new BackupJob(BackupJob.Kind.VERIFY, saved.target())));
        return jobs;
    }

    /** Returns a sentence for each job that has a schedule or a result. */
    public List<String> jobs() {
        List<String> sentences = new ArrayList<>();
        knownJobs().forEach(job -> sentences.add("The " + lastRun(job) + ". " + nextRun(job) + "."));
        if (!findings.heldBackups().isEmpty()) {
            sentences.add("These backups from before a restore stay until \"backup-target forget\" names them: "
                    + String.join(", ", findings.heldBackups()) + ".");
        }
        return sentences;
    }

    private String lastRun(BackupJob job) {
        return plugin.get(BackupJob.RESULT, job.key())
                .map(result -> result.failed() ? result.failure() : job + " succeeded: " + time(result.finishedAt()))
                .orElse(job + " has no result yet");
    }

    public String nextRun(BackupJob job) {
        if (plugin.restoreMode() != RestoreMode.NONE) {
            return "Schedules do not run during a restore or a rehearsal";
        }
        if (state.secrets().named(BackupTargets.secretName(job.target())).isEmpty()) {
            return "The target was removed, so no run can succeed";
        }
        return plugin.get(BackupJob.RUN, job.key())
                .map(run -> "A run is in progress" + (run.step().isEmpty() ? "" : ": " + run.step()))
                .or(() -> plugin.get(BackupJob.SETTINGS, job.key())
                        .map(settings -> "Next run (" + settings.schedule() + "): " + time(settings.nextDue())
                                + (job.kind() == BackupJob.Kind.BACKUP ? ". Retention: " + settings.keep() : "")))
                .orElse("No schedule is set");
    }

    static Instant time(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS);
    }
}
