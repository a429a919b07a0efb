package org.skep.command.support.progress;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.command.support.listing.TableText;
import org.skep.control.Control;
import org.skep.control.Logs;
import org.skep.control.status.DeploymentStatus;
import org.skep.control.status.ServiceState;
import org.skep.control.status.ServiceStatus;
import org.skep.control.status.UnavailableNodes;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;

/**
 * Explains a failed deployment. Prints each service that caused the failure with the last log lines of its failed task,
 * then the services that are waiting for a dependency.
 */
public record FailureReport(Control control, Session session) {

    private static final int MAX_LOG_LINES = 10;
    private static final int MAX_LOG_LINE_LENGTH = 500;

    /** Prints to standard error. Prints nothing if the report would add nothing to the one-line {@link #summary}. */
    public void print(DeploymentStatus status) throws InterruptedException {
        List<String> lines = new ArrayList<>();
        for (ServiceStatus cause : status.causes()) {
            lines.add(cause.name()
                    + (cause.state() == ServiceStatus.State.FAILED ? " failed: " : " is not ready: ")
                    + cause.reason());
            // If a task of the service is pending because nodes are unavailable, list those nodes.
            if (cause.serviceState().slots().stream().anyMatch(slot -> UnavailableNodes.affect(slot.task()))) {
                UnavailableNodes.describe(control.nodes().list())
                        .ifPresent(nodesMessage -> lines.add("  " + nodesMessage));
            }
            // A rejected task never started, so it has no log.
            Optional<Task> started =
                    cause.failedTask().filter(task -> task.getStatus().getState() != TaskState.REJECTED);
            if (started.isPresent()) {
                lines.addAll(lastLogLines(started.get().getId()));
            }
        }
        status.waiting()
                .forEach(service ->
                        lines.add(service.name() + " " + service.serviceState().waitReason()));
        if (lines.size() > 1) {
            session.out().flush();
            lines.forEach(session.err()::println);
            session.err().flush();
        }
    }

    /** An update of a global service completes without the nodes that take no new tasks. */
    void warnAboutOldTasks(DeploymentStatus status) {
        status.services().stream()
                .map(ServiceStatus::serviceState)
                .filter(ServiceState::global)
                .flatMap(service -> service.slots().stream())
                .filter(slot -> !slot.counts() && slot.task().getDesiredState() == TaskState.RUNNING)
                .forEach(slot -> session.err()
                        .println("WARNING! Task " + slot.name() + " keeps its old revision until its node is active"));
    }

    /**
     * Summarizes the root causes in one line.
     *
     * @param namedService the service that the surrounding message already names; empty for a stack
     */
    public static String summary(DeploymentStatus status, String namedService) {
        return status.causes().stream()
                .map(cause -> cause.name().equals(namedService)
                        ? cause.reason()
                        : (namedService.isEmpty() ? "" : "dependency ") + cause.name() + ": " + cause.reason())
                .collect(Collectors.joining("; "));
    }

    /** Returns the end of the task's log, with a heading. */
    public List<String> lastLogLines(String taskId) throws InterruptedException {
        List<String> lines = new ArrayList<>();
        try {
            control.logs()
                    .read(
                            taskId,
                            new Logs.Query(false, MAX_LOG_LINES, Instant.MIN),
                            messages -> messages.forEach(message -> lines.add(
                                    "  | " + truncate(message.getData().toStringUtf8()))),
                            warning -> lines.add("  (" + warning + ")"));
        } catch (SkepException e) {
            lines.add("  (the log is not available: " + e.getMessage() + ")");
        }
        if (!lines.isEmpty()) {
            lines.add(0, "  Last log lines of task " + TableText.shortId(taskId, false) + ":");
        }
        return lines;
    }

    /** Shortens a log line. Keeps leading white space, so that stack traces stay readable. */
    private static String truncate(String logLine) {
        String line = logLine.stripTrailing();
        return line.length() <= MAX_LOG_LINE_LENGTH ? line : line.substring(0, MAX_LOG_LINE_LENGTH) + "...";
    }
}
