package org.skep.command.support.stack;

import java.time.InstantSource;
import java.util.List;
import org.skep.api.SkepException;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.command.support.service.WaitOptions;
import org.skep.control.Control;
import org.skep.control.status.DeploymentTracker;
import org.skep.control.support.ControlErrors;
import org.skep.protocol.Names;
import org.skep.protocol.Service;
import org.skep.rules.CheckedUpdates;
import org.skep.rules.OnDemandJobs;
import org.skep.rules.SpecsInUse;

/**
 * Stops or starts a stack or a service, and waits for the result.
 *
 * @param noun {@code stack} or {@code service}
 */
public record StopOrStart(
        ServiceStartStop changes, WaitOptions waitOptions, String noun, String name, List<Service> services) {
    public static StopOrStart ofStack(Control control, Session session, WaitOptions waitOptions, String stack) {
        control.scope().require(stack);
        List<Service> services = control.services().ofStack(stack).stream()
                .filter(service -> !service.getSpec().getAnnotations().containsLabels(Names.ONE_OFF_LABEL))
                .toList();
        if (services.isEmpty()) {
            throw ControlErrors.notFound("stack", stack);
        }
        return new StopOrStart(
                new ServiceStartStop(control, InstantSource.system(), session), waitOptions, "stack", stack, services);
    }

    public static StopOrStart ofService(Control control, Session session, WaitOptions waitOptions, String reference) {
        Service service = control.services().get(reference);
        if (service.hasJobStatus() && !OnDemandJobs.isOnDemand(service.getSpec())) {
            throw SkepException.user(
                    "NOT_STOPPABLE",
                    "cannot stop or start service " + Names.of(service) + ": it is a job without a schedule",
                    "\"service rm\" ends the job, and \"service update --force\" runs it again");
        }
        return new StopOrStart(
                new ServiceStartStop(control, InstantSource.system(), session),
                waitOptions,
                "service",
                Names.of(service),
                List.of(service));
    }

    public Outcome stop() throws InterruptedException {
        // The start would give all replicas the new revision, without its checks.
        services.stream()
                .filter(service -> SpecsInUse.keepsOldTasks(service) || CheckedUpdates.isInProgress(service))
                .findFirst()
                .ifPresent(service -> {
                    throw SkepException.state(
                            "NOT_STOPPABLE",
                            "cannot stop " + noun + " " + name + ": the update of service " + Names.of(service)
                                    + " is waiting or paused",
                            "complete the update, or run \"service rollback " + Names.of(service) + "\" first");
                });
        List<Service> stopped = new DependencyGraph(services)
                .dependenciesFirst().reversed().stream().map(changes::stop).toList();
        stopped.stream()
                .filter(service -> service.hasJobStatus() && changes.hasLiveTasks(service))
                .forEach(job -> changes.session()
                        .err()
                        .println("warning: job " + Names.of(job) + " runs until it has finished"));
        return waitOptions.printAndWait(
                changes.session(),
                "Stopping " + noun + " " + name,
                noun,
                name,
                _ -> changes.awaitStopped(withoutJobs(stopped)));
    }

    /** A dependency that is still stopped would not delay the tasks of its dependents. */
    public Outcome start() throws InterruptedException {
        List<Service> started = new DependencyGraph(services)
                .dependenciesFirst().stream().map(changes::resume).toList();
        return waitOptions.printAndWait(
                changes.session(),
                "Starting " + noun + " " + name,
                noun,
                name,
                quiet -> changes.awaitStarted(name, withoutJobs(started), DeploymentTracker.Options.DEFAULT, quiet));
    }

    private static List<Service> withoutJobs(List<Service> all) {
        return all.stream().filter(service -> !service.hasJobStatus()).toList();
    }
}
