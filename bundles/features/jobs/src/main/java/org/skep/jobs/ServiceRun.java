package org.skep.jobs;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Requires;
import org.skep.api.command.Role;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.api.command.StillRunning;
import org.skep.api.command.TimeoutOption;
import org.skep.api.command.Validatable;
import org.skep.api.swarm.RunInfo;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmTransaction;
import org.skep.api.swarm.Topic;
import org.skep.api.swarm.Watch;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code service run}: starts a run of a scheduled or on-demand job. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("service run")
@Requires(Role.OPERATOR)
@StackScoped
@Command(name = "run", description = "Start a run of a scheduled or on-demand job now")
public final class ServiceRun implements ShellCommand, Validatable {

    @Parameters(paramLabel = "SERVICE", description = "Service name or ID", completionCandidates = JobNames.class)
    private String service;

    @Option(names = "--wait", description = "Wait until the run has ended, and fail unless the run succeeded")
    private boolean waitForEnd;

    @Option(
            names = {"-d", "--detach"},
            description = "Exit immediately (default); --detach=false is the same as --wait")
    private Boolean detach;

    @Mixin
    private TimeoutOption timeout = new TimeoutOption();

    private final Swarm swarm;

    private record Started(String serviceId, String name, long number) {}

    @Activate
    public ServiceRun(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public void validate() {

        if (timeout.isSet() && !waits()) {
            throw SkepException.user("INVALID_ARGUMENT", "--timeout requires --wait", "add --wait");
        }
    }

    private boolean waits() {
        return waitForEnd || Boolean.FALSE.equals(detach);
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {

        Started started = start(service, session.user());
        String message = started.name() + ": run " + started.number() + " started";
        if (!waits()) {
            return Outcome.text(message);
        }
        session.err().println(message);
        RunInfo run = timeout.call(
                "run " + started.number() + " of " + started.name(),
                "service runs " + started.name(),
                () -> awaitEnd(started));
        String result = started.name() + ": " + JobText.result(run);
        if (run.state() != RunInfo.State.SUCCEEDED) {
            throw SkepException.state("RUN_FAILED", result, "see \"service logs " + started.name() + "\"");
        }
        return Outcome.text(result);
    }

    private Started start(String reference, String user) throws InterruptedException {
        return swarm.compute(tx -> start(tx, Job.resolve(tx, reference), user));
    }

    private static Started start(SwarmTransaction tx, Job job, String user) {
        RunStarter starter = new RunStarter(tx, job, job.activeRuns());
        Optional<String> obstacle = starter.obstacle();
        if (obstacle.isPresent()) {
            throw SkepException.state(
                    "RUN_ACTIVE",
                    "cannot run service " + job.name() + ": " + obstacle.get(),
                    "wait until the run has ended, or set --schedule-overlap replace");
        }
        return new Started(job.id(), job.name(), starter.start("user " + user));
    }

    /** Reads only this manager's copy of the state, so that the wait continues during a leader change. */
    private RunInfo awaitEnd(Started started) throws InterruptedException {
        Semaphore changes = new Semaphore(0);
        try (Watch watch = swarm.watch(Set.of(Topic.SERVICES), view -> changes.release())) {
            RunInfo run = find(started);
            while (run.state() == RunInfo.State.RUNNING) {
                changes.acquire();
                changes.drainPermits();
                run = find(started);
            }
            return run;
        } catch (InterruptedException e) {
            throw new StillRunning(
                    "Run continuing in background.\nUse `service runs " + started.name() + "` to check progress.");
        }
    }

    private RunInfo find(Started started) {
        Optional<Job> job = Job.find(swarm.localView(), started.serviceId());
        return job.stream()
                .flatMap(found -> found.service().runs().stream())
                .filter(run -> run.number() == started.number())
                .findFirst()
                .orElseThrow(() -> SkepException.state(
                        "RUN_REMOVED",
                        started.name() + ": run " + started.number() + " was removed before its result was read",
                        "see \"service runs " + started.name() + "\""));
    }
}
