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
import org.skep.backups.state.Job;
import org.skep.backups.state.SavedState;
import org.skep.backups.state.SavedVolume;
import org.skep.protocol.Names;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.shell.commands.listing.DecimalSize;
import org.skep.store.View;

/** What would be lost if all hosts failed now, and the newest backup was restored. */
public record LossReport(View state, SwarmView plugin) {

    public record Line(String data, Cell.State health, String loss, String details) {}

    public List<Line> lines() {
        Optional<SavedState> newest = SavedState.newest(plugin);
        DataInventory inventory = new DataInventory(state);
        List<Line> lines = new ArrayList<>();
        String name = "state, images and plug-ins";
        lines.add(newest.map(saved -> saved(
                        name,
                        saved.time(),
                        describe(saved) + (hasFailed(saved.target()) ? "; the last backup or restore test FAILED" : ""),
                        hasFailed(saved.target())))
                .orElse(new Line(
                        name, Cell.State.BAD, "Everything", "run \"swarm backup --target NAME --schedule @daily\"")));
        for (Volume volume : inventory.included()) {
            Optional<String> warning = inventory.databaseWarning(volume);
            lines.add(newest.flatMap(
                            saved -> plugin.get(SavedVolume.TYPE, SavedVolume.key(saved.target(), volume.getId())))
                    .map(saved -> saved(
                            "volume " + saved.name(),
                            saved.time(),
                            warning.orElse(DecimalSize.print(saved.sizeBytes())),
                            warning.isPresent()
                                    || saved.time()
                                            .isBefore(newest.orElseThrow().time())))
                    .orElseGet(() -> notInBackup(volume)));
        }
        inventory
                .uncovered()
                .forEach(data -> lines.add(new Line(data.name(), Cell.State.IDLE, "Not covered", data.reason())));
        return lines;
    }

    private static Line notInBackup(Volume volume) {
        String name = "volume " + Names.of(volume);
        VolumeBackupRun own = volume.getBackup().getLastBackup();
        return own.hasFinishedAt()
                ? saved(
                        name,
                        Times.instant(own.getQueuedAt()),
                        "requires \"volume restore\" from target "
                                + own.getBackup().getTarget(),
                        true)
                : new Line(name, Cell.State.BAD, "Everything", "not in a backup yet");
    }

    /** A failed restore test means that more than the changes may be lost. */
    private boolean hasFailed(String target) {
        return Stream.of(Job.Kind.values())
                .flatMap(kind -> plugin.get(Job.RESULT, new Job(kind, target).key()).stream())
                .anyMatch(Job.Result::failed);
    }

    private static Line saved(String name, Instant time, String details, boolean doubtful) {
        return new Line(name, doubtful ? Cell.State.BAD : Cell.State.GOOD, "Changes since " + time(time), details);
    }

    private static String describe(SavedState saved) {
        return "in target " + saved.target()
                + (saved.repository().startsWith("/") ? ", if " + saved.repository() + " outlives the hosts" : "");
    }

    /** Returns a sentence for each job that has a schedule or a result. */
    public List<String> jobs() {
        Set<Job> jobs = new TreeSet<>(Comparator.comparing(Job::key));
        plugin.resources(Job.SETTINGS)
                .forEach(settings -> jobs.add(settings.value().job()));
        plugin.resources(Job.RUN).forEach(run -> jobs.add(run.value().job()));
        plugin.resources(Job.RESULT).forEach(result -> jobs.add(result.value().job()));
        SavedState.newest(plugin).ifPresent(saved -> jobs.add(new Job(Job.Kind.VERIFY, saved.target())));
        return jobs.stream()
                .map(job -> "The " + lastRun(job) + ". " + nextRun(job) + ".")
                .toList();
    }

    private String lastRun(Job job) {
        return plugin.get(Job.RESULT, job.key())
                .map(result -> result.failed() ? result.failure() : job + " succeeded: " + time(result.finishedAt()))
                .orElse(job + " has no result yet");
    }

    private String nextRun(Job job) {
        if (plugin.restoreMode() != RestoreMode.NONE) {
            return "Schedules do not run during a restore or a rehearsal";
        }
        return plugin.get(Job.RUN, job.key())
                .map(run -> "A run is in progress")
                .or(() -> plugin.get(Job.SETTINGS, job.key())
                        .map(settings -> "Next run (" + settings.schedule() + "): " + time(settings.nextDue())))
                .orElse("No schedule is set");
    }

    static Instant time(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS);
    }
}
