package org.skep.command.support.progress;

import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.api.command.StillRunning;
import org.skep.control.Control;
import org.skep.control.status.DeploymentStatus;
import org.skep.control.status.DeploymentTracker;
import org.skep.control.status.Goal;
import org.skep.protocol.Service;
import org.skep.protocol.UpdateStatus.UpdateState;

/** Waits for a service to converge to its spec, and shows the progress. */
public record ServiceConvergence(Control control, InstantSource clock, Session session) {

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
            if (StoppingTasks.hasNoReplicas(service)) {
                new StoppingTasks(control, clock, session).await(service, Instant.MAX);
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

    static SkepException notConverged(String name, DeploymentStatus status) {
        return SkepException.state(
                "NOT_CONVERGED",
                "service " + name + " did not converge: " + FailureReport.summary(status, name),
                "see \"service ps " + name + "\"");
    }
}
