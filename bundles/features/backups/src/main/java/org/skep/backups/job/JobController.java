package org.skep.backups.job;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.api.node.NodeConfig;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.Operations;
import org.skep.api.swarm.Resource;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmTransaction;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.Topic;
import org.skep.backup.file.Backup;
import org.skep.backups.node.NodeDisk;
import org.skep.backups.repository.Scratch;
import org.skep.backups.repository.Target;
import org.skep.backups.state.BackupJob;
import org.skep.backups.state.Restore;
import org.skep.control.Control;
import org.skep.control.access.Principal;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.volume.BackupTargets;
import org.skep.images.ImageBackups;
import org.skep.rules.volume.BackupRetries;
import org.skep.shell.feature.Features;
import org.skep.store.View;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Queues the jobs that are due, runs one job at a time for each target, and records the results. */
@Component
public final class JobController implements Controller {

    private static final Duration TIMEOUT = Duration.ofDays(7);

    /** Limits the delay of a due job after the wall clock was changed. */
    private static final Duration MAX_TIMER_DELAY = Duration.ofMinutes(1);

    private static final long POLL_MILLIS = 100;
    private static final Logger LOG = LoggerFactory.getLogger(JobController.class);

    interface Work {
        /** Returns a summary for the user. */
        String run(RunContext context) throws IOException, InterruptedException;
    }

    private final Work work;
    private Operations operations;

    @Activate
    public JobController(
            @Reference ManagerStore store,
            @Reference Control control,
            @Reference Features features,
            @Reference NodeDisk disk,
            @Reference NodeConfig node) {
        this(context -> {
            View state = store.view();
            BackupJob job = context.run().job();
            Target target = disk.target(new BackupTargets(state).get(job.target()));
            VolumeRuns volumes = new VolumeRuns(
                    store::localView, control.withDefault(Principal.DAEMON), context, () -> Thread.sleep(POLL_MILLIS));
            return job.kind() == BackupJob.Kind.VERIFY
                    ? new RestoreTest(
                                    context,
                                    target.withPassword(
                                            target.stored().getPassword().getBytes(StandardCharsets.UTF_8)),
                                    volumes)
                            .run(state)
                    : new BackupWriter(context, target, volumes)
                            .run(
                                    new Backup(context.swarm().now(), node.hostname(), node.version(), state),
                                    features.call(ImageBackups.class, "swarm backup", images -> images.select(state)));
        });
    }

    JobController(Work work) {
        this.work = work;
    }

    @Override
    public String name() {
        return "backups";
    }

    @Override
    public Set<Topic> topics() {
        return Set.of(Topic.RESOURCES);
    }

    @Override
    public void start(Operations started) {
        operations = started;
    }

    @Override
    public Optional<Duration> reconcile(Swarm swarm) throws InterruptedException {
        List<Resource<BackupJob.Settings>> scheduled = Restore.allowsSchedules(swarm.localView())
                ? swarm.localView().resources(BackupJob.SETTINGS)
                : List.of();
        Instant now = swarm.now();
        for (Resource<BackupJob.Settings> settings : scheduled) {
            if (!settings.value().nextDue().isAfter(now)) {
                swarm.update(tx -> queueIfDue(tx, settings.name(), now));
            }
        }
        swarm.localView().resources(BackupJob.RUN).stream()
                .map(Resource::value)
                .sorted(Comparator.comparing(BackupJob.Run::queuedAt))
                .forEachOrdered(run -> startIfFree(swarm.localView(), run));
        return scheduled.stream()
                .map(settings -> Duration.between(now, settings.value().nextDue()))
                .map(delay -> delay.compareTo(Duration.ZERO) > 0 && delay.compareTo(MAX_TIMER_DELAY) < 0
                        ? delay
                        : MAX_TIMER_DELAY)
                .min(Comparator.naturalOrder());
    }

    /** A restore test that waits for a stalled volume does not delay a backup. */
    private void startIfFree(SwarmView view, BackupJob.Run run) {
        BackupJob job = run.job();
        boolean backup = job.kind() == BackupJob.Kind.BACKUP;
        String other = new BackupJob(backup ? BackupJob.Kind.VERIFY : BackupJob.Kind.BACKUP, job.target()).key();
        if (!operations.running().contains(other)
                || backup
                        && view.get(BackupJob.RUN, other)
                                .filter(BackupJob.Run::waiting)
                                .isPresent()) {
            operations.start(job.key(), TIMEOUT, own -> perform(own, run));
        }
    }

    /** Queues the run and stores the next due time in one change, so that no leader repeats or loses a run. */
    private static void queueIfDue(SwarmTransaction tx, String key, Instant now) {
        tx.get(BackupJob.SETTINGS, key)
                .filter(settings -> !settings.nextDue().isAfter(now)
                        && tx.get(BackupJob.RUN, key).stream().allMatch(BackupJob.Run::isReplaceable))
                .ifPresent(settings -> {
                    BackupJob.Run run = BackupJob.Run.queued(settings.job(), settings.keep(), now);
                    tx.put(BackupJob.RUN, key, run);
                    if (settings.job().kind() == BackupJob.Kind.BACKUP) {
                        tx.put(
                                BackupJob.ATTEMPTS,
                                key,
                                tx.get(BackupJob.ATTEMPTS, key)
                                        // After the next regular due time, the attempts begin anew.
                                        .filter(earlier -> earlier.failed() > 0
                                                && settings.dueAfter(earlier.since())
                                                        .nextDue()
                                                        .isAfter(now))
                                        .map(earlier ->
                                                new BackupJob.Attempts(run.id(), earlier.since(), earlier.failed()))
                                        .orElse(new BackupJob.Attempts(run.id(), now, 0)));
                    }
                    tx.put(BackupJob.SETTINGS, key, settings.dueAfter(now));
                });
    }

    private void perform(Swarm swarm, BackupJob.Run run) throws InterruptedException {
        BackupJob job = run.job();
        RunContext context = new RunContext(swarm, run);
        // The run may have ended after the controller read it.
        if (!context.isCurrent(swarm.view())) {
            return;
        }
        BackupJob.Result result = context.result(attempt(context));
        swarm.update(tx -> {
            if (context.isCurrent(tx)) {
                tx.delete(BackupJob.RUN, job.key());
            }
            context.attempts(tx).ifPresent(attempts -> scheduleRetry(tx, context, attempts));
            tx.put(BackupJob.RESULT, job.key(), result);
            tx.event(
                    job.verb(),
                    job.target(),
                    Map.of(
                            "result",
                            result.failed() ? "failed" : "succeeded",
                            "message",
                            result.failed() ? result.failure() : result.summary()));
            result.warnings().forEach(warning -> tx.event("warning", job.target(), Map.of("message", warning)));
        });
    }

    private static void scheduleRetry(SwarmTransaction tx, RunContext context, BackupJob.Attempts attempts) {
        String key = context.run().job().key();
        int failed = attempts.failed() + 1;
        tx.get(BackupJob.SETTINGS, key)
                .filter(any -> context.needsRetry())
                .flatMap(settings -> BackupRetries.next(failed, context.swarm().now(), settings.nextDue())
                        .map(settings::dueAt))
                .ifPresentOrElse(
                        settings -> {
                            tx.put(BackupJob.SETTINGS, key, settings);
                            tx.put(
                                    BackupJob.ATTEMPTS,
                                    key,
                                    new BackupJob.Attempts(attempts.runId(), attempts.since(), failed));
                        },
                        () -> tx.delete(BackupJob.ATTEMPTS, key));
    }

    private String attempt(RunContext context) {
        try {
            return work.run(context);
        } catch (SkepException e) {
            context.fail(e.line());
        } catch (IOException e) {
            context.fail(Scratch.failure(e).line());
        } catch (InterruptedException e) {
            // If the leadership has ended instead, this result is rejected, and the next leader repeats the run.
            context.fail("the run did not finish in " + TIMEOUT.toDays() + " days");
        } catch (RuntimeException e) {
            LOG.error("The {} failed", context.run().job(), e);
            context.fail("internal error; see the leader's skepd log");
        }
        return "";
    }
}
