package org.skep.jobs;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.schedule.Schedules;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.Topic;
import org.skep.api.swarm.WorkQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the runs of scheduled jobs, and stops the runs that time out. */
@Component(service = Controller.class)
public final class ScheduleController implements Controller {

    private static final Logger LOG = LoggerFactory.getLogger(ScheduleController.class);

    /** Delays do not follow changes of the system clock, so the controller reads the clock at least this often. */
    private static final Duration MAX_DELAY = Duration.ofMinutes(1);

    private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

    private final Schedules schedules;
    private final WorkQueue queue = new WorkQueue(Job::changed);

    /** The last logged error by service ID, so that a lasting error is logged once. */
    private final Map<String, String> loggedErrors = new HashMap<>();

    @Activate
    public ScheduleController(@Reference Schedules schedules) {
        this.schedules = schedules;
    }

    @Override
    public String name() {
        return "schedules";
    }

    @Override
    public Set<Topic> topics() {
        return Set.of(Topic.SERVICES, Topic.RESOURCES);
    }

    @Override
    public Optional<Duration> reconcile(Swarm swarm) throws InterruptedException {
        // The view only selects the jobs. Each transaction reads its job again.
        SwarmView view = swarm.localView();
        Instant now = swarm.now();
        return queue.process(view, now, id -> reconcile(swarm, view, id, now))
                // The queue's delay starts at "now", but the returned delay starts after the transactions.
                .map(delay -> Duration.between(swarm.now(), now.plus(delay)))
                .map(delay -> delay.isNegative() ? Duration.ZERO : Collections.min(List.of(delay, MAX_DELAY)));
    }

    private Optional<Instant> reconcile(Swarm swarm, SwarmView view, String id, Instant now)
            throws InterruptedException {
        Optional<Job> job = Job.find(view, id);
        if (job.isEmpty()) {
            loggedErrors.remove(id);
            deleteState(swarm, view, id);
            return Optional.empty();
        }
        Optional<Instant> next = nextAction(job.get(), now);
        if (next.isEmpty() || next.get().isAfter(now)) {
            return next;
        }
        // A successful change causes another call, which computes the job's next action.
        tryUpdate(swarm, job.get());
        return Optional.of(swarm.now().plus(RETRY_DELAY));
    }

    private static Optional<Instant> nextAction(Job job, Instant now) {
        if (!job.state().matches(job.options()) || job.state().isFromFuture(now)) {
            return Optional.of(now);
        }
        Stream<Instant> deadlines = job.activeRuns().stream().flatMap(run -> job.deadline(run).stream());
        return Stream.concat(job.nextDue().stream(), deadlines).min(Comparator.naturalOrder());
    }

    /** Logs an error, so that an error of one job does not delay the other jobs. */
    private void tryUpdate(Swarm swarm, Job job) throws InterruptedException {
        try {
            swarm.update(tx -> {
                Optional<Job> current = Job.find(tx, job.id());
                current.ifPresent(found -> new JobTransaction(tx, found, schedules, swarm.now()).apply());
            });
            loggedErrors.remove(job.id());
        } catch (SkepException e) {
            if (e.code().equals(ErrorCodes.NO_LEADER)) {
                throw e;
            }
            if (!e.line().equals(loggedErrors.put(job.id(), e.line()))) {
                LOG.warn("Cannot start or stop a run of job {}: {}", job.name(), e.line());
            }
        }
    }

    private static void deleteState(Swarm swarm, SwarmView view, String id) throws InterruptedException {
        if (view.get(ScheduleState.TYPE, id).isPresent()) {
            swarm.update(tx -> {
                if (Job.find(tx, id).isEmpty()) {
                    tx.delete(ScheduleState.TYPE, id);
                }
            });
        }
    }
}
