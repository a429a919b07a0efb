package org.skep.jobs;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.api.schedule.Schedules;
import org.skep.api.swarm.ServiceDefinition;
import org.skep.api.swarm.ServiceExtension;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.ServiceOption;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;

/** Declares and validates the options of scheduled jobs, and explains a job's schedule. */
@Component(service = ServiceExtension.class)
public final class ScheduleExtension implements ServiceExtension {

    private final Swarm swarm;
    private final Schedules schedules;

    @Activate
    public ScheduleExtension(@Reference Swarm swarm, @Reference Schedules schedules) {
        this.swarm = swarm;
        this.schedules = schedules;
    }

    @Override
    public List<ServiceOption> options() {
        return JobOptions.ALL;
    }

    @Override
    public void validate(ServiceDefinition service, List<ServiceDefinition> others) {
        JobOptions options = new JobOptions(service);
        List<SkepException> errors = options.errors();
        if (!errors.isEmpty()) {
            throw errors.get(0);
        }
        if (!options.expression().isEmpty()) {
            schedules.parse(options.expression(), options.timezone());
        }
        if (service.onDemand() && !options.suspended() && service.completions().equals(OptionalLong.of(0))) {
            throw SkepException.user(
                    "INVALID_ARGUMENT",
                    "service " + service.name() + " has 0 replicas, so its runs would start no task",
                    "set the replicas to 1: the job has tasks only during a run. To pause a schedule, use"
                            + " --schedule-suspend");
        }
        if (options.retriesForever() && !storedJobRetriesForever(service.name())) {
            throw SkepException.user(
                    "INVALID_ARGUMENT",
                    "service " + service.name() + " has a schedule and restarts failed tasks without a limit, so a"
                            + " failing run would never end",
                    "set --restart-condition none, --restart-max-attempts or --schedule-timeout; in a compose file,"
                            + " restart: \"no\", deploy.restart_policy.max_attempts or x-skep.schedule.timeout");
        }
    }

    /** A job that an earlier release has accepted can still be updated. */
    private boolean storedJobRetriesForever(String name) {
        return swarm.localView()
                .service(name)
                .filter(stored -> new JobOptions(stored.definition()).retriesForever())
                .isPresent();
    }

    @Override
    public List<String> explain(String serviceId) {
        SwarmView view = swarm.localView();
        List<String> lines = new ArrayList<>();
        Job.find(view, serviceId).ifPresent(job -> lines.addAll(describe(job)));
        // Labels are not validated while the plug-in is stopped.
        view.service(serviceId).map(ServiceInfo::definition).ifPresent(service -> {
            for (SkepException error : new JobOptions(service).errors()) {
                lines.add("ignored: " + error.getMessage());
            }
        });
        return lines;
    }

    private List<String> describe(Job job) {
        List<String> lines = new ArrayList<>(List.of(describeSchedule(job)));
        job.lastRun().map(JobText::result).ifPresent(lines::add);
        job.skippedSinceLastRun()
                .ifPresent(last -> lines.add("skipped the run of " + JobText.time(last.due()) + ": " + last.reason()));
        return lines;
    }

    private String describeSchedule(Job job) {
        JobOptions options = job.options();
        if (options.expression().isEmpty()) {
            return "no schedule; start a run with \"service run " + job.name() + "\"";
        }
        Instant byClock;
        try {
            byClock = schedules.parse(options.expression(), options.timezone()).next(swarm.now());
        } catch (SkepException e) {
            return "no run starts: " + e.getMessage();
        }
        if (options.suspended()) {
            return "the schedule is suspended; resume it with --schedule-suspend=false";
        }
        Instant next = job.nextDue().orElse(byClock);
        String line = "next run at " + JobText.time(next);
        return next.isAfter(byClock) ? line + ", because the clock was set back" : line;
    }
}
