package org.skep.jobs;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.alert.Condition;
import org.skep.api.alert.ConditionSource;
import org.skep.api.alert.ConditionTracker;
import org.skep.api.alert.Severity;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;

/** Reports scheduled jobs that do not start. The alerts plug-in itself reports failed runs. */
@Component(service = ConditionSource.class)
public final class JobConditions implements ConditionSource {

    /** A frequent job that skips a single due time is not worth an alert. */
    private static final Duration DELAY = Duration.ofMinutes(5);

    private final Swarm swarm;
    private final ConditionTracker tracker = new ConditionTracker(Job::changed);

    @Activate
    public JobConditions(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public String name() {
        return "jobs";
    }

    @Override
    public List<Condition> conditions() {
        SwarmView view = swarm.localView();
        return tracker.conditions(view, swarm.now(), (id, found) -> {
            Job.find(view, id)
                    .flatMap(job -> problem(job).map(cause -> condition(job, cause)))
                    .ifPresent(found);
            return Optional.empty();
        });
    }

    private static Optional<String> problem(Job job) {
        if (job.options().suspended() || job.options().expression().isEmpty()) {
            return Optional.empty();
        }
        if (!job.state().error().isEmpty()) {
            return Optional.of(job.state().error());
        }
        return job.skippedSinceLastRun().map(ScheduleState.Skipped::reason);
    }

    private static Condition condition(Job job, String cause) {
        Optional<String> stack = job.service().definition().stack();
        String summary = "Job " + job.name() + " did not start on schedule: " + cause;
        return new Condition("job-skipped", job.name(), stack, Severity.WARNING, summary, DELAY);
    }
}
