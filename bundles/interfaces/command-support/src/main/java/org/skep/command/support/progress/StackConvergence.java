package org.skep.command.support.progress;

import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.api.command.StillRunning;
import org.skep.control.Control;
import org.skep.control.status.DeploymentStatus;
import org.skep.control.status.DeploymentTracker;
import org.skep.control.status.Goal;
import org.skep.control.status.ServiceState;
import org.skep.control.status.ServiceStatus;
import org.skep.protocol.ProgramHistory;
import org.skep.protocol.Task;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.stack.StackChange.Action;

/**
 * Waits for the services of a stack, and shows one line of progress for each. {@link DeploymentTracker} decides when
 * the deployment has succeeded or failed.
 */
public record StackConvergence(
        Control control, InstantSource clock, Session session, DeploymentTracker.Options options) {

    public StackConvergence(Control control, InstantSource clock, Session session) {
        this(control, clock, session, DeploymentTracker.Options.DEFAULT);
    }

    /**
     * Returns the goal to wait for, by service ID, for each service that the deploy created, updated or left unchanged.
     */
    public static Map<String, Goal> goals(List<StackChange> deployed) {
        Map<String, Goal> goals = new LinkedHashMap<>();
        for (StackChange change : deployed) {
            if (change.getNoun().equals("service") && change.getAction() != Action.REMOVE) {
                goals.put(change.getId(), change.getAction() == Action.NONE ? Goal.RUNNING : Goal.CHANGED);
            }
        }
        return goals;
    }

    /**
     * Returns once all services have reached their goals.
     *
     * @throws SkepException {@code NOT_CONVERGED} with the root causes
     * @throws StillRunning if the user interrupts the wait
     */
    public void await(String stack, Map<String, Goal> goals, boolean quiet) throws InterruptedException {
        await(stack, goals, quiet, taskId -> {});
    }

    /** @param onLogPrinted receives the ID of each failed task whose log was printed */
    public void await(String stack, Map<String, Goal> goals, boolean quiet, Consumer<String> onLogPrinted)
            throws InterruptedException {
        try {
            DeploymentStatus status = follow(goals, quiet);
            if (!status.succeeded()) {
                new FailureReport(control, session).print(status);
                status.causes()
                        .forEach(cause -> cause.failedTask().map(Task::getId).ifPresent(onLogPrinted));
                throw notConverged(stack, status);
            }
            for (ServiceStatus service : status.services()) {
                new StoppingTasks(control, clock, session)
                        .await(service.serviceState().service(), options.deadline());
            }
            new FailureReport(control, session).warnAboutOldTasks(status);
            if (status.services().stream()
                    .anyMatch(service -> service.serviceState().awaitsPromotion())) {
                session.out()
                        .println("Use \"stack promote " + stack + "\" to continue, or \"stack rollback " + stack
                                + "\" to abort");
            }
        } catch (InterruptedException e) {
            throw new StillRunning(
                    "Operation continuing in background.\nUse `stack ps " + stack + "` to check progress.");
        }
    }

    /** As {@link #await}, but returns the final status instead of throwing if the deployment fails. */
    public DeploymentStatus follow(Map<String, Goal> goals, boolean quiet) throws InterruptedException {
        ProgressDisplay display = quiet ? ProgressDisplay.NONE : ProgressDisplay.forSession(session);
        return new StatusPoller(control, clock)
                .await(
                        goals,
                        options,
                        status -> display.show(status.services().stream()
                                .map(StackConvergence::line)
                                .toList()));
    }

    public static SkepException notConverged(String stack, DeploymentStatus status) {
        List<String> held = status.services().stream()
                .filter(service -> service.serviceState().held())
                .map(ServiceStatus::name)
                .toList();
        return SkepException.state(
                "NOT_CONVERGED",
                "stack " + stack + " did not converge: " + FailureReport.summary(status, "")
                        + (held.isEmpty() ? "" : "; held back: " + String.join(", ", held)),
                "see \"stack ps " + stack + "\"");
    }

    private static ProgressLine line(ServiceStatus serviceStatus) {
        // standing() returns the convergence status, which includes the service's task counts.
        ServiceState convergence = serviceStatus.serviceState();
        String name = serviceStatus.name();
        if (convergence.held()) {
            return ProgressLine.of(name, convergence.waitReason());
        }
        if (convergence.onDemand()) {
            return ProgressLine.of(name, "starts on its schedule or with \"service run\"");
        }
        if (convergence.finished() && convergence.total() > 0) {
            return ProgressLine.of(
                    name, ProgramHistory.isOutdated(convergence.service()) ? "this version has not run" : "completed");
        }
        // All containers are running, but some are unhealthy: started() accepts unhealthy containers, and complete()
        // does not.
        if (convergence.started() && !convergence.complete()) {
            return ProgressLine.of(name, "running, but unhealthy");
        }
        String text = name + ": " + Math.min(convergence.done(), convergence.total()) + " out of " + convergence.total()
                + (convergence.job() ? " tasks completed" : " tasks") + ServiceProgress.waitSuffix(convergence);
        return switch (serviceStatus.state()) {
            case FAILED -> new ProgressLine(name, text + ": " + serviceStatus.reason(), text);
            case WAITING -> new ProgressLine(name, text + ": " + convergence.waitReason(), text);
            default -> new ProgressLine(name, text, text);
        };
    }
}
