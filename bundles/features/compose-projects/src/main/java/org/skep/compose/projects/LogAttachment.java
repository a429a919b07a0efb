package org.skep.compose.projects;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.api.util.Threads;
import org.skep.command.support.progress.WaitLoop;
import org.skep.control.Logs;
import org.skep.control.access.Principal;
import org.skep.control.status.TaskStatuses;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Times;

/**
 * Streams the logs of services until their containers have exited.
 *
 * @param prefixes whether to prefix lines with the container name and to report each exit
 */
public record LogAttachment(ProjectServices projectServices, Session session, boolean prefixes) {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /** The time to wait for the last log lines of an exited task to arrive. */
    private static final Duration LOG_DRAIN_TIME = Duration.ofSeconds(1);

    /**
     * Prints the logs, and returns when the containers have exited.
     *
     * @param serviceIds the IDs of the services
     * @param startTime the time at which the services were started
     * @param abortOnExit whether to return as soon as the first service exits
     */
    void follow(Set<String> serviceIds, Instant startTime, boolean abortOnExit) throws InterruptedException {
        Principal.Work<Void, RuntimeException> logs = Principal.inherit(() -> {
            new ProjectLogs(projectServices, session, prefixes, /* timestamps= */ false)
                    .print(services(serviceIds), followAllLinesSince(startTime));
            return null;
        });
        Thread logThread = Threads.start("compose-up-logs", () -> printLogs(logs));
        try {
            Set<String> reportedTaskIds = new HashSet<>();
            WaitLoop.every(POLL_INTERVAL, () -> services(serviceIds))
                    .until(services -> reportExitsAndCheckDone(services, startTime, abortOnExit, reportedTaskIds));
            Thread.sleep(LOG_DRAIN_TIME.toMillis());
        } finally {
            logThread.interrupt();
        }
    }

    private List<Service> services(Set<String> serviceIds) {
        return projectServices.all().stream()
                .filter(service -> serviceIds.contains(service.getId()))
                .toList();
    }

    private static Logs.Query followAllLinesSince(Instant since) {
        return new Logs.Query(true, -1, since);
    }

    private void printLogs(Principal.Work<Void, RuntimeException> logs) {
        try {
            logs.run();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (SkepException e) {
            String messageWithHint = e.line();
            session.err().println("warning: cannot follow the logs any further: " + messageWithHint);
            session.err().flush();
        }
    }

    private boolean reportExitsAndCheckDone(
            List<Service> services, Instant startTime, boolean abortOnExit, Set<String> reportedTaskIds) {
        int endedServices = 0;
        boolean abort = false;
        for (Service service : services) {
            List<Task> tasks = projectServices.control().tasks().ofService(service.getId());
            tasks.stream().filter(task -> hasExited(task, startTime)).forEach(task -> {
                if (prefixes && reportedTaskIds.add(task.getId())) {
                    session.err().println(projectServices.name(task) + "-" + task.getSlot() + " " + describeExit(task));
                    session.err().flush();
                }
            });
            endedServices += TaskStatuses.allEnded(service, tasks) ? 1 : 0;
            abort |= triggersAbort(service, tasks, startTime);
        }
        return endedServices == services.size() || abortOnExit && abort;
    }

    /**
     * Returns whether the service triggers {@code --abort-on-container-exit}: one of the service's containers has
     * failed, or all of the service's containers have exited. An exit counts even if the restart policy replaces the
     * container.
     */
    public static boolean triggersAbort(Service service, List<Task> tasks, Instant startTime) {
        if (tasks.isEmpty()) {
            return false;
        }
        List<Task> finalTasks = finalTasks(tasks, startTime);
        return TaskStatuses.allEnded(service, tasks)
                || finalTasks.stream().allMatch(task -> hasExited(task, startTime))
                || finalTasks.stream().anyMatch(task -> hasExited(task, startTime) && TaskStatuses.hasFailed(task));
    }

    /**
     * Returns the task that determines the exit status of each slot of one service: the newest task that exited at or
     * after {@code startTime}, or the slot's newest task if no task has exited since then.
     */
    static List<Task> finalTasks(List<Task> tasks, Instant startTime) {
        List<Task> exited =
                tasks.stream().filter(task -> hasExited(task, startTime)).toList();
        Map<Long, Task> slots = new TreeMap<>();
        ProjectServices.newestTasks(tasks).forEach(task -> slots.put(task.getSlot(), task));
        ProjectServices.newestTasks(exited).forEach(task -> slots.put(task.getSlot(), task));
        return List.copyOf(slots.values());
    }

    private static boolean hasExited(Task task, Instant startTime) {
        return (task.getStatus().getState() == TaskState.COMPLETE || TaskStatuses.hasFailed(task))
                && !Times.instant(task.getStatus().getTimestamp()).isBefore(startTime);
    }

    /** Returns a phrase such as {@code exited with code 3}. */
    static String describeExit(Task task) {
        OptionalInt code = TaskStatuses.exitCode(task);
        if (code.isPresent()) {
            return "exited with code " + code.getAsInt();
        }
        return TaskStatuses.hasFailed(task) ? "failed: " + task.getStatus().getErr() : "was stopped before it exited";
    }
}
