package org.skep.overview.snapshot;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;
import org.skep.control.status.Phase;
import org.skep.control.status.ServiceState;
import org.skep.control.status.SlotStatus;
import org.skep.overview.snapshot.Status.Kind;
import org.skep.protocol.JobRun;
import org.skep.protocol.ServiceDefaults;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Times;

/** Determines the status of a service from the state that {@code service explain} shows. */
record ServiceStatusRules(ServiceState state, Instant now) {

    /** Longer than the run after which the restart delay is reset by default, and after which the alert ends. */
    private static final Duration CRASH_LOOP_RECOVERY = Duration.ofMinutes(1);

    private static final int CRASH_LOOP_FAILURES = 2;
    private static final int MAX_LISTED_SLOTS = 3;

    Status status() {
        String name = state.name();
        if (state.paused()) {
            return new Status(
                    Kind.BAD,
                    "Stuck",
                    reasons(),
                    "update the service with a fix, or run \"service rollback " + name + "\"");
        }
        List<String> crashes = state.slots().stream()
                .filter(this::isCrashLooping)
                .limit(MAX_LISTED_SLOTS)
                .map(SlotStatus::toString)
                .toList();
        if (!crashes.isEmpty()) {
            return new Status(Kind.BAD, "Crash loop", crashes, "see \"service logs " + name + "\"");
        }
        return switch (state.phase()) {
            case STUCK -> new Status(Kind.BAD, "Stuck", reasons(), "see \"service explain " + name + "\"");
            case UNDER_WAY ->
                new Status(Kind.MOVING, state.awaitsPromotion() ? "Awaits promotion" : "Converging", reasons(), "");
            case CONVERGED ->
                ServiceDefaults.isStopped(state.service().getSpec())
                        ? new Status(Kind.IDLE, "Stopped")
                        : state.onDemand() ? ofLastRun() : converged();
        };
    }

    /** A slot counts as converged during each short run of a crash loop. */
    private boolean isCrashLooping(SlotStatus slot) {
        Task task = slot.task();
        return !state.job()
                && slot.counts()
                && task.getDesiredStateValue() <= TaskState.RUNNING_VALUE
                && task.getCrashLoop().getFailures() >= CRASH_LOOP_FAILURES
                && !task.getCrashLoop().getRejected()
                && (slot.runs()
                        ? now.isBefore(Times.instant(task.getStatus().getRunningSince())
                                .plus(CRASH_LOOP_RECOVERY))
                        : slot.phase() != Phase.CONVERGED);
    }

    /** Returns the reason of the state, with a line for each slot. */
    private List<String> reasons() {
        return List.of(state.reason().split("; (?=" + Pattern.quote(state.name()) + "\\.\\S+: )"));
    }

    private Status converged() {
        if (state.total() == 0 && !state.job()) {
            return new Status(Kind.IDLE, "Scaled to 0");
        }
        return state.finished() ? new Status(Kind.IDLE, "Completed") : new Status(Kind.GOOD, "Ready");
    }

    /** A failure holds until a later run succeeds. */
    private Status ofLastRun() {
        return state.service().getJobStatus().getRunsList().stream()
                .filter(run -> run.getState() == JobRun.State.SUCCEEDED || run.getState() == JobRun.State.FAILED)
                .findFirst()
                .map(run -> run.getState() == JobRun.State.SUCCEEDED
                        ? new Status(Kind.IDLE, "Completed")
                        : new Status(
                                Kind.BAD,
                                "Failed",
                                List.of("run " + run.getNumber() + ": " + run.getReason()),
                                "see \"service runs " + state.name() + "\""))
                .orElse(new Status(Kind.IDLE, "Idle"));
    }
}
