package org.skep.command.support.progress;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.control.Control;
import org.skep.control.status.DeploymentStatus;
import org.skep.control.status.DeploymentTracker;
import org.skep.control.status.Goal;
import org.skep.protocol.Names;
import org.skep.protocol.ProgramHistory;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.value.GoDuration;

/**
 * Waits for a service to converge, finish an update or be removed. Although the swarm keeps retrying a failing service,
 * these methods stop waiting and report the reason for the failure.
 */
public final class ServiceWaiter {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    private final Control control;
    private final InstantSource clock;
    private final Optional<Duration> timeout;
    private final Instant deadline;

    /** @param timeout the time limit, or empty for none */
    public ServiceWaiter(Control control, InstantSource clock, Optional<Duration> timeout) {
        this.control = control;
        this.clock = clock;
        this.timeout = timeout;
        this.deadline = timeout.map(clock.instant()::plus).orElse(Instant.MAX);
    }

    /**
     * Waits until all tasks are running, or have completed for a job, and no update is in progress.
     *
     * @throws SkepException {@code TIMEOUT}, {@code UPDATE_PAUSED}, {@code NOT_CONVERGED}, or {@code NOT_FOUND} if the
     *     service is removed
     */
    public void awaitConverged(Service service, Session session) throws InterruptedException {
        await(service, "converged", Goal.CONVERGED, session);
        new StoppingTasks(control, clock, session).await(service, deadline);
    }

    /**
     * Waits until no update or rollback is in progress.
     *
     * @throws SkepException as {@link #awaitConverged}
     */
    public void awaitUpdated(Service service, Session session) throws InterruptedException {
        await(service, "been updated", Goal.UPDATED, session);
    }

    /**
     * Waits until the service and its tasks are gone. Tasks on nodes that are down are not waited for, because those
     * nodes cannot report.
     *
     * @throws SkepException {@code TIMEOUT}
     */
    public void awaitRemoved(Service service, Session session) throws InterruptedException {
        DownNodes downNodes = new DownNodes(control);
        record Remains(List<Task> tasks, boolean serviceExists) {}
        Predicate<Remains> gone = remains -> !remains.serviceExists()
                && remains.tasks().stream().map(Task::getNodeId).distinct().allMatch(downNodes::contains);
        Remains last = WaitLoop.every(
                        POLL_INTERVAL,
                        () -> new Remains(
                                control.tasks().allOfService(service.getId()),
                                find(() -> control.services().get(service.getId()))
                                        .isPresent()))
                .deadline(clock, deadline)
                .until(gone);
        if (!gone.test(last)) {
            int taskCount = last.tasks().size();
            throw timedOut(
                    service,
                    "been removed",
                    last.serviceExists()
                            ? "the service still exists"
                            : taskCount + (taskCount == 1 ? " task is" : " tasks are") + " still present",
                    last.serviceExists() ? "remove it with \"service rm " + Names.of(service) + "\"" : "");
        }
        downNodes.warn(last.tasks(), session);
    }

    /** Waits for the removal of each service that {@code changes} lists. Only the change of a service has an ID. */
    public void awaitRemoved(List<StackChange> changes, Session session) throws InterruptedException {
        for (StackChange change : changes) {
            if (!change.getId().isEmpty()) {
                awaitRemoved(Service.newBuilder().setId(change.getId()).build(), session);
            }
        }
    }

    /** Returns the result of the lookup, or empty if it fails with {@code NOT_FOUND}. */
    static <T> Optional<T> find(Supplier<T> lookup) {
        try {
            return Optional.of(lookup.get());
        } catch (SkepException e) {
            if (e.code().equals(ErrorCodes.NOT_FOUND)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** @param goalPhrase completes the timeout message "service NAME has not ..." */
    private void await(Service service, String goalPhrase, Goal goal, Session session) throws InterruptedException {
        DeploymentStatus status = new StatusPoller(control, clock)
                .await(Map.of(service.getId(), goal), new DeploymentTracker.Options(true, deadline), current -> {});
        if (status.succeeded()) {
            if (ProgramHistory.isOutdated(service)) {
                session.err().println("WARNING! only an earlier version of job " + Names.of(service) + " has run");
            }
            return;
        }
        new FailureReport(control, session).print(status);
        String name = Names.of(service);
        String reason = FailureReport.summary(status, name);
        if (status.result() == DeploymentStatus.Result.TIMED_OUT) {
            throw timedOut(service, goalPhrase, reason, "see \"service explain " + name + "\"");
        }
        if (status.services().get(0).serviceState().paused()) {
            throw SkepException.state(
                    "UPDATE_PAUSED", "service " + name + ": " + reason, "see \"service ps " + name + "\"");
        }
        throw ServiceConvergence.notConverged(name, status);
    }

    private SkepException timedOut(Service service, String goalPhrase, String reason, String hint) {
        return SkepException.state(
                "TIMEOUT",
                "service " + Names.of(service) + " has not " + goalPhrase + " after "
                        + GoDuration.print(timeout.orElseThrow()) + ": " + reason,
                hint);
    }
}
