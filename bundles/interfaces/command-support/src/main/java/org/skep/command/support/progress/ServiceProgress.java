package org.skep.command.support.progress;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.skep.command.support.listing.TableText;
import org.skep.control.status.ServiceState;
import org.skep.control.status.ServiceStatus;
import org.skep.control.status.SlotStatus;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.UpdateStatus.UpdateState;

/** Formats the status of a service as Docker's progress lines. It does not depend on a clock or a terminal. */
final class ServiceProgress {

    /** If a service has more tasks than this limit, the progress shows only the task count and no bars. */
    private static final int MAX_BARS = 20;

    private static final int BAR_WIDTH = 50;
    private static final int ERROR_WIDTH = 100;

    /** The steps of a task's progress bar, in order. */
    private static final List<TaskState> BAR_STATES = List.of(
            TaskState.NEW,
            TaskState.PENDING,
            TaskState.ASSIGNED,
            TaskState.ACCEPTED,
            TaskState.PREPARING,
            TaskState.READY,
            TaskState.STARTING,
            TaskState.RUNNING);

    /** The steps of the progress bar for a job's task, which ends at COMPLETE instead of RUNNING. */
    private static final List<TaskState> JOB_BAR_STATES =
            Stream.concat(BAR_STATES.stream(), Stream.of(TaskState.COMPLETE)).toList();

    private final Map<String, Integer> rowsBySlot = new HashMap<>();

    List<ProgressLine> lines(ServiceStatus status) {
        // standing() returns the convergence status: the service's slots and task counts.
        ServiceState convergence = status.serviceState();
        if (convergence.onDemand()) {
            return List.of(ProgressLine.of("job", "starts on its schedule or with \"service run\""));
        }
        List<ProgressLine> lines = new ArrayList<>(overall(convergence));
        if (convergence.total() <= MAX_BARS) {
            lines.addAll(bars(convergence));
        }
        if (convergence.awaitsPromotion()) {
            lines.add(ProgressLine.of(
                    "verify",
                    "Use \"service promote " + status.name() + "\" to continue, or \"service rollback " + status.name()
                            + "\" to abort"));
        } else if (status.state() == ServiceStatus.State.SUCCEEDED && !convergence.started()) {
            lines.add(ProgressLine.of("verify", "Updated, but only " + status.reason()));
        } else if (status.state() == ServiceStatus.State.SUCCEEDED) {
            lines.add(
                    convergence.job()
                            ? new ProgressLine("job complete", "job complete", "job complete")
                            : ProgressLine.of(
                                    "verify", "Service " + convergence.service().getId() + " converged"));
        } else if (status.state() == ServiceStatus.State.VERIFYING) {
            lines.add(verifyingLine(status));
        } else if (status.restarted()) {
            lines.add(ProgressLine.of("verify", "Detected task failure"));
        }
        return lines;
    }

    private static List<ProgressLine> overall(ServiceState convergence) {
        if (convergence.global() && convergence.total() == 0) {
            return List.of(ProgressLine.of("overall progress", "waiting for new tasks" + waitSuffix(convergence)));
        }
        if (convergence.job()) {
            return List.of(
                    ProgressLine.of(
                            "job progress", convergence.done() + " out of " + convergence.total() + " complete"),
                    ProgressLine.of(
                            "active tasks",
                            convergence.running() + " out of " + maxActiveTasks(convergence) + " tasks"));
        }
        return List.of(ProgressLine.of(
                "overall progress",
                (convergence.update() == UpdateState.ROLLBACK_STARTED ? "rolling back update: " : "")
                        + Math.min(convergence.done(), convergence.total()) + " out of " + convergence.total()
                        + " tasks" + waitSuffix(convergence)));
    }

    /** Names the pre-start step, the canaries or the checks that the tasks wait for; otherwise empty. */
    static String waitSuffix(ServiceState convergence) {
        if (convergence.held()) {
            return " (" + convergence.waitReason() + ")";
        }
        Service service = convergence.service();
        if (PreStartSteps.isBlocking(service)) {
            return " (" + PreStartSteps.describe(service) + ")";
        }
        return convergence.checking() ? " (" + service.getUpdateStatus().getMessage() + ")" : "";
    }

    private static long maxActiveTasks(ServiceState convergence) {
        long remaining = convergence.total() - convergence.done();
        return convergence.global()
                ? remaining
                : Math.min(
                        remaining,
                        convergence.service().getSpec().getReplicatedJob().getMaxConcurrent());
    }

    private static ProgressLine verifyingLine(ServiceStatus status) {
        String pattern = "verify: Waiting %d seconds to verify that tasks are stable...";
        return new ProgressLine(
                "verify",
                String.format(Locale.ROOT, pattern, ceilSeconds(status.monitorLeft())),
                String.format(Locale.ROOT, pattern, ceilSeconds(status.monitor())));
    }

    private static long ceilSeconds(Duration duration) {
        return (duration.toMillis() + 999) / 1000;
    }

    /**
     * Returns one progress bar per slot. A slot without a task is blank on a terminal, and is not printed in plain
     * output.
     */
    private Collection<ProgressLine> bars(ServiceState convergence) {
        Map<Integer, ProgressLine> bars = new TreeMap<>();
        for (int row = 1; row <= convergence.total() && !convergence.global(); row++) {
            String id = row + "/" + convergence.total();
            bars.put(row, new ProgressLine(id, id + ": ", ""));
        }
        // Show only the slots whose task matches the current spec and is on an available node.
        convergence.slots().stream().filter(SlotStatus::counts).forEach(slot -> {
            int row = rowsBySlot.computeIfAbsent(slot.id(), id -> rowsBySlot.size() + 1);
            if (row <= convergence.total() || convergence.global()) {
                String id =
                        convergence.global() ? TableText.shortId(slot.id(), false) : row + "/" + convergence.total();
                bars.put(row, bar(id, slot.task(), convergence.job() ? JOB_BAR_STATES : BAR_STATES));
            }
        });
        return bars.values();
    }

    private static ProgressLine bar(String id, Task task, List<TaskState> states) {
        String error = task.getStatus().getErr();
        TaskState state = task.getStatus().getState();
        if (!error.isEmpty() && state != TaskState.RUNNING) {
            return ProgressLine.of(id, TableText.truncate(error, ERROR_WIDTH));
        }
        String stateName = state.name().toLowerCase(Locale.ROOT);
        int filledWidth =
                state == TaskState.COMPLETE ? BAR_WIDTH : (states.indexOf(state) + 1) * BAR_WIDTH / states.size();
        String bar = "[" + "=".repeat(filledWidth) + ">" + " ".repeat(BAR_WIDTH - filledWidth) + "]";
        return new ProgressLine(
                id, String.format(Locale.ROOT, "%s: %-9s %s", id, stateName, bar), id + ": " + stateName);
    }
}
