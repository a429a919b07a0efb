package org.skep.shell.commands.progress;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.api.command.StillRunning;
import org.skep.control.Control;
import org.skep.control.ServiceChanges.Follower;
import org.skep.control.status.DeploymentStatus;
import org.skep.control.status.DeploymentTracker;
import org.skep.control.status.Goal;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.UpdateStatus.UpdateState;
import org.skep.protocol.placement.ConstraintRejection;

/** Waits for a service to converge to its spec, and shows the progress. */
public record ServiceConvergence(Control control, InstantSource clock, Session session) {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    /**
     * Returns once the service has converged and stayed stable for its monitoring period.
     *
     * @throws SkepException {@code NOT_CONVERGED} with the reason
     * @throws StillRunning if the user interrupts the wait
     */
    public void await(Service service, Goal goal, boolean quiet) throws InterruptedException {
        String name = service.getSpec().getAnnotations().getName();
        ProgressDisplay display = quiet ? ProgressDisplay.NONE : ProgressDisplay.forSession(session);
        ServiceProgress progress = new ServiceProgress();
        try {
            if (hasNoReplicas(service)) {
                awaitStopped(service);
                if (service.getUpdateStatus().getState() == UpdateState.PAUSED) {
                    // The pause is older than the command, and no task is left to report on.
                    return;
                }
            }
            DeploymentStatus status = new StatusPoller(control, clock)
                    .await(
                            Map.of(service.getId(), goal),
                            DeploymentTracker.Options.DEFAULT,
                            current -> display.show(
                                    progress.lines(current.services().get(0))));
            if (!status.succeeded()) {
                new FailureReport(control, session).print(status);
                throw notConverged(name, status);
            }
            new FailureReport(control, session).warnAboutOldTasks(status);
        } catch (InterruptedException e) {
            throw new StillRunning(
                    "Operation continuing in background.\nUse `service ps " + name + "` to check progress.");
        }
    }

    /** Users scale a service to 0 to copy its data, and a task can write until it has exited. */
    private void awaitStopped(Service service) throws InterruptedException {
        DownNodes downNodes = new DownNodes(control);
        try (Follower changes = control.changes().follow(service.getId())) {
            List<Task> remaining = new WaitLoop<List<Task>>(
                            () -> stoppingTasks(service.getId()), tasks -> changes.next(POLL_INTERVAL))
                    .until(tasks -> tasks.stream().map(Task::getNodeId).allMatch(downNodes::contains));
            downNodes.warn(remaining, session);
        }
    }

    private List<Task> stoppingTasks(String serviceId) {
        return hasNoReplicas(control.services().get(serviceId))
                ? control.tasks().allOfService(serviceId).stream()
                        .filter(ConstraintRejection::isOnNode)
                        .toList()
                : List.of();
    }

    private static boolean hasNoReplicas(Service service) {
        return service.getSpec().hasReplicated()
                && service.getSpec().getReplicated().getReplicas() == 0;
    }

    static SkepException notConverged(String name, DeploymentStatus status) {
        return SkepException.state(
                "NOT_CONVERGED",
                "service " + name + " did not converge: " + FailureReport.summary(status, name),
                "see \"service ps " + name + "\"");
    }
}
