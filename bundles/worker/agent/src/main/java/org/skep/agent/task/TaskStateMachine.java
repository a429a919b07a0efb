package org.skep.agent.task;

import java.util.Optional;
import org.skep.api.runtime.TaskExit;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.TaskStatus.Reason;

/**
 * The worker's task state machine, as pure functions: the next action for a state, and the status after an action's
 * outcome. The state never goes backwards.
 */
public final class TaskStateMachine {

    private TaskStateMachine() {}

    /** An operation that the worker performs on a task. */
    enum Action {
        /** Nothing to do: the task has terminated, or has reached its desired state. */
        NONE,
        /** Accept the assignment. */
        ACCEPT,
        /** Acquire the image, volumes, networks and files. */
        PREPARE,
        /** Start the task and wait until it is running. */
        START,
        /** Wait for the task to exit. If a previous daemon run started the task, adopt the task first. */
        WATCH,
        /** Stop the task. */
        STOP
    }

    /** The result of an action. */
    sealed interface Outcome {

        /** The action succeeded. */
        record Done() implements Outcome {}

        /** The action is blocked until a dependency is available. The reason is shown to users. */
        record Waiting(String reason) implements Outcome {}

        /** The action failed temporarily, and is retried after a delay. */
        record Retry(String reason, Reason code) implements Outcome {
            Retry(String reason) {
                this(reason, Reason.BLOCKED);
            }
        }

        /** The action failed permanently. */
        record Failed(String error, Reason code) implements Outcome {
            Failed(String error) {
                this(error, Reason.REASON_NONE);
            }
        }

        /** The task ended. */
        record Exited(TaskExit exit) implements Outcome {}

        /** The action was cancelled, because the task or its drivers changed. */
        record Interrupted() implements Outcome {}
    }

    public static boolean isTerminal(TaskState state) {
        return state.getNumber() > TaskState.RUNNING_VALUE;
    }

    static Action nextAction(TaskState observed, TaskState desired) {
        if (isTerminal(observed)) {
            return Action.NONE;
        }
        if (desired.getNumber() >= TaskState.SHUTDOWN_VALUE) {
            return Action.STOP;
        }
        return switch (observed) {
            case ASSIGNED -> Action.ACCEPT;
            case ACCEPTED, PREPARING -> Action.PREPARE;
            case READY -> desired.getNumber() > TaskState.READY_VALUE ? Action.START : Action.NONE;
            case STARTING -> Action.START;
            case RUNNING -> Action.WATCH;
            default -> Action.NONE;
        };
    }

    /** Returns the status while the action runs. */
    static TaskStatus statusDuring(TaskStatus status, Action action) {
        return switch (action) {
            case PREPARE -> withState(status, TaskState.PREPARING, "preparing");
            case START -> withState(status, TaskState.STARTING, "starting");
            default -> status;
        };
    }

    /** Returns the status of a starting task that waits for a driver's call, or whose call has returned. */
    static TaskStatus statusWhileWaiting(TaskStatus status, Optional<String> call) {
        Reason reason = call.isPresent() ? Reason.BLOCKED : Reason.REASON_NONE;
        return switch (status.getState()) {
            case PREPARING -> withMessage(status, call.orElse("preparing"), reason);
            case STARTING -> withMessage(status, call.orElse("starting"), reason);
            default -> status;
        };
    }

    /** Returns the status after the action, or the same object if nothing changes. */
    static TaskStatus statusAfter(TaskStatus status, Action action, Outcome outcome) {
        if (outcome instanceof Outcome.Interrupted) {
            return status;
        }
        if (action == Action.WATCH && !(outcome instanceof Outcome.Exited || outcome instanceof Outcome.Failed)) {
            // The task keeps running even if the daemon cannot inspect it.
            return status;
        }
        if (outcome instanceof Outcome.Waiting waiting) {
            return withMessage(status, waiting.reason(), Reason.BLOCKED);
        }
        if (outcome instanceof Outcome.Retry retry) {
            TaskStatus updated = withMessage(status, retry.reason(), retry.code());
            // Set the error, so that a user who waits for the task sees what blocks it.
            return action == Action.START && updated != status
                    ? updated.toBuilder().setErr(retry.reason()).build()
                    : updated;
        }
        if (outcome instanceof Outcome.Exited exited) {
            return withExit(status, exited.exit());
        }
        if (outcome instanceof Outcome.Failed failed) {
            // A failure before STARTING makes the task REJECTED. A later failure makes the task FAILED.
            TaskState terminal =
                    status.getState().getNumber() < TaskState.STARTING_VALUE ? TaskState.REJECTED : TaskState.FAILED;
            return advanceTo(status, terminal)
                    .setErr(failed.error())
                    .setReason(failed.code())
                    .build();
        }
        return switch (action) {
            case ACCEPT -> withState(status, TaskState.ACCEPTED, "accepted");
            case PREPARE -> withState(status, TaskState.READY, "prepared");
            case START -> withState(status, TaskState.RUNNING, "started");
            case STOP -> withState(status, TaskState.SHUTDOWN, "shutdown");
            case NONE, WATCH -> status;
        };
    }

    private static TaskStatus withExit(TaskStatus status, TaskExit exit) {
        TaskStatus.Builder terminal = exit.successful()
                ? advanceTo(status, TaskState.COMPLETE).setMessage("finished")
                : advanceTo(status, TaskState.FAILED).setErr("task: " + describeExit(exit));
        return terminal.setDisrupted(exit.disrupted()).build();
    }

    private static String describeExit(TaskExit exit) {
        if (exit.code() <= 0) {
            return exit.reason().isEmpty() ? "exit status unknown" : exit.reason();
        }
        String code = "non-zero exit (" + exit.code() + ")";
        return exit.reason().isEmpty() ? code : code + ": " + exit.reason();
    }

    private static TaskStatus withState(TaskStatus status, TaskState state, String message) {
        if (status.getState() == state) {
            return status;
        }
        return advanceTo(status, state).setMessage(message).build();
    }

    static TaskStatus withMessage(TaskStatus status, String message, Reason reason) {
        return status.getMessage().equals(message) && status.getReason() == reason
                ? status
                : status.toBuilder().setMessage(message).setReason(reason).build();
    }

    private static TaskStatus.Builder advanceTo(TaskStatus status, TaskState state) {
        if (state.getNumber() < status.getState().getNumber()) {
            throw new IllegalStateException("from " + status.getState() + " back to " + state);
        }
        return status.toBuilder().setState(state).clearErr().clearReason();
    }
}
