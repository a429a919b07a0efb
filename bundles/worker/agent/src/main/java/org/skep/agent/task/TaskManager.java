package org.skep.agent.task;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.skep.agent.state.TaskRecord;
import org.skep.agent.state.TaskRegistryAuth;
import org.skep.agent.support.InterruptibleWork;
import org.skep.agent.task.TaskStateMachine.Action;
import org.skep.agent.task.TaskStateMachine.Outcome;
import org.skep.api.runtime.TaskController;
import org.skep.api.runtime.TaskExit;
import org.skep.protocol.Mount;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.Times;
import org.skep.store.loop.Loop;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives one task through its lifecycle, one action at a time. Methods must be called on the agent's event loop.
 * Actions run on worker threads and report each outcome to the loop.
 */
public final class TaskManager {

    private static final Logger LOG = LoggerFactory.getLogger(TaskManager.class);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /** How long a node that leaves its swarm waits for an unavailable engine. */
    private static final Duration ABANDON_TIMEOUT = Duration.ofSeconds(10);

    /** Whether the task stays on this node. The phase never decreases. */
    private enum Phase {
        ASSIGNED,
        REMOVING,
        /** The node leaves its swarm, so the removal does not wait for missing drivers. */
        ABANDONING,
        /** The removal no longer waits for an unavailable engine either. */
        ABANDON_TIMED_OUT,
        CLOSED
    }

    /** An action that runs on a worker thread. */
    private static final class RunningAction {
        final InterruptibleWork<Outcome> work;

        /** An action that stops or removes the task is not cancelled, because repeating it would send a second stop signal. */
        final boolean terminates;

        boolean taskChanged;

        RunningAction(InterruptibleWork<Outcome> work, boolean terminates) {
            this.work = work;
            this.terminates = terminates;
        }
    }

    private final TaskContext context;
    private final TaskRecord record;
    private final ControllerHandle controllerHandle;
    private final TaskActions actions;
    private final ConnectionDrain drain;
    private final Consumer<TaskStatus> onStatusChange;
    private final Runnable onRemoved;

    private Phase phase = Phase.ASSIGNED;
    private Optional<RunningAction> running = Optional.empty();

    /** Whether this daemon run has found the task's container or process running, so that no reboot has ended the task. */
    private boolean adopted;

    /** The controller was created with outdated registry credentials. */
    private boolean credentialsChanged;

    /** The status has the cause of a temporary failure, which says more than the name of a driver. */
    private boolean retrying;

    private boolean driverCallReported;
    private String lastWarning = "";
    private Loop.Timer retry = () -> {};

    /**
     * @param onStatusChange called on the loop with every new status
     * @param onRemoved called on the loop once the task is removed from this node
     */
    public TaskManager(
            TaskContext context, TaskRecord record, Consumer<TaskStatus> onStatusChange, Runnable onRemoved) {
        this.context = context;
        this.record = record;
        this.controllerHandle = new ControllerHandle(context.drivers(), record);
        this.actions = new TaskActions(context, record, controllerHandle);
        this.drain = new ConnectionDrain(context.loop(), context.networks(), context.attachments());
        this.onStatusChange = onStatusChange;
        this.onRemoved = onRemoved;
    }

    public Task task() {
        return record.task();
    }

    public List<String> volumeNames() {
        return TaskAttachments.volumeNames(record.content());
    }

    public TaskStatus status() {
        return record.status();
    }

    /**
     * Applies an updated assignment. The desired state never decreases, and the worker's status overrides the
     * manager's.
     */
    public void update(Task assigned) {
        if (assigned.getDesiredState().getNumber() > task().getDesiredState().getNumber()) {
            record.update(builder -> {
                builder.getTaskBuilder().setDesiredState(assigned.getDesiredState());
                return builder;
            });
            if (assigned.getDesiredState().getNumber() >= TaskState.SHUTDOWN_VALUE) {
                cancelUnlessTerminating();
            }
        }
        credentialsChanged |= TaskRegistryAuth.update(record, assigned);
        advance();
    }

    /**
     * Rejects a task that has not started, so that another node runs its replacement. Only this node can be sure that
     * the task never runs. A task with data on this node keeps waiting.
     */
    public void rejectIfMovable(String problem) {
        boolean hasData = !task().getResumes().isEmpty()
                || task().getSpec().getContainer().getMountsList().stream()
                        .anyMatch(mount -> mount.getType() == Mount.Type.VOLUME
                                && !mount.getSource().isEmpty());
        boolean isUnstarted = status().getState().getNumber() < TaskState.STARTING_VALUE
                && task().getDesiredState().getNumber() < TaskState.SHUTDOWN_VALUE;
        if (phase == Phase.ASSIGNED && isUnstarted && !hasData) {
            setStatus(status().toBuilder()
                    .setState(TaskState.REJECTED)
                    .setErr("the node cannot start tasks: " + problem)
                    .setDisrupted(true)
                    .build());
            cancelAction();
            advance();
        }
    }

    public boolean isBeingRemoved() {
        return hasReached(Phase.REMOVING);
    }

    /** Stops the task and removes all its resources from this node. */
    public void remove() {
        enter(Phase.REMOVING);
        cancelUnlessTerminating();
        advance();
    }

    /**
     * Like {@link #remove}, but does not wait for missing drivers, and waits only briefly for an unavailable engine.
     */
    public void abandon() {
        enter(Phase.ABANDONING);
        context.loop().after(ABANDON_TIMEOUT, () -> enter(Phase.ABANDON_TIMED_OUT));
        remove();
    }

    /** Returns why an abandoned task could not be removed completely, or an empty string if the task was removed. */
    public String leftoverReason() {
        return actions.leftoverReason();
    }

    /**
     * Handles added or removed drivers.
     *
     * @return whether the task's runtime driver was removed
     */
    public boolean driversChanged() {
        boolean runtimeRemoved = controllerHandle.closeIfDriverChanged();
        if (runtimeRemoved) {
            actions.onRuntimeRemoved();
        }
        if (runtimeRemoved || context.attachments().calls().isObsolete(task())) {
            // Cancel the current action, which would otherwise wait forever for the removed driver.
            cancelAction();
        }
        advance();
        return runtimeRemoved;
    }

    /** Names the driver that the task's start waits for. Called periodically, so that most calls cause no report. */
    public void reportDriverCall() {
        if (running.isEmpty() || retrying || hasReached(Phase.REMOVING)) {
            return;
        }
        Optional<String> call = context.attachments().calls().describe(task());
        if (call.isPresent() || driverCallReported) {
            setStatus(TaskStateMachine.statusWhileWaiting(status(), call));
        }
        driverCallReported = call.isPresent();
    }

    /** Releases the task's controller. The task keeps running. */
    public void close() {
        enter(Phase.CLOSED);
        cancelAction();
        controllerHandle.close();
    }

    /** Whether the task was running when the host went down, and its exit has not been checked yet. */
    public boolean wasRunningAtReboot() {
        return status().getState() == TaskState.RUNNING && record.hostRestarted();
    }

    /** See {@link TaskActions#hasLog}. */
    public boolean hasLog(boolean follow) {
        return actions.hasLog(follow);
    }

    /** Whether the task is being removed and its log is in the archive. The runtime may no longer have the log. */
    public boolean isLogArchived() {
        return actions.isLogArchived();
    }

    /** Returns the task's controller, for operations that do not change the task's state, such as logs and exec. */
    public ControllerHandle controllerHandle() {
        return controllerHandle;
    }

    private void enter(Phase next) {
        if (!hasReached(next)) {
            phase = next;
        }
    }

    private boolean hasReached(Phase other) {
        return phase.compareTo(other) >= 0;
    }

    private void cancelAction() {
        running.ifPresent(action -> action.work.cancel());
    }

    private void cancelUnlessTerminating() {
        running.filter(action -> !action.terminates).ifPresent(action -> action.work.cancel());
    }

    public void advance() {
        if (phase == Phase.CLOSED) {
            return;
        }
        if (running.isPresent()) {
            running.get().taskChanged = true;
            return;
        }
        retry.cancel();
        if (hasReached(Phase.REMOVING)) {
            boolean abandoning = hasReached(Phase.ABANDONING);
            if (abandoning || drain.drained(record.content(), this::advance)) {
                runInBackground(
                        () -> actions.removeResources(abandoning), /* terminates= */ true, this::onResourcesRemoved);
            }
            return;
        }
        Action action = TaskStateMachine.nextAction(status().getState(), task().getDesiredState());
        if (action == Action.STOP && !drain.idle(record.content(), this::advance, this::reportOpenRequests)) {
            return;
        }

        switch (action) {
            case NONE -> {
                if (TaskStateMachine.isTerminal(status().getState()) && actions.needsCleanUp()) {
                    runInBackground(actions::cleanUp, /* terminates= */ false, this::onCleanedUp);
                }
            }
            case ACCEPT -> handleOutcome(action, new Outcome.Done());
            case WATCH -> {
                if (!actions.isWatched()) {
                    run(action);
                }
            }
            default -> {
                if (action == Action.PREPARE && credentialsChanged) {
                    // Recreate the controller with the new registry credentials. Do so only before PREPARE, because a
                    // controller cannot start a container that another controller created.
                    credentialsChanged = false;
                    controllerHandle.reset();
                }
                setStatus(TaskStateMachine.statusDuring(withVolumes(action), action));
                run(action);
            }
        }
    }

    private void reportOpenRequests() {
        setStatus(TaskStateMachine.withMessage(status(), "finishing open requests", TaskStatus.Reason.OPEN_REQUESTS));
    }

    private void onCleanedUp(Outcome outcome) {
        if (outcome instanceof Outcome.Retry) {
            scheduleRetry();
        } else if (outcome instanceof Outcome.Interrupted) {
            advance();
        }
    }

    private void run(Action action) {
        runInBackground(() -> actions.run(action), action == Action.STOP, outcome -> handleOutcome(action, outcome));
    }

    private void runInBackground(InterruptibleWork.Work<Outcome> work, boolean terminates, Consumer<Outcome> onDone) {
        InterruptibleWork<Outcome> action = new InterruptibleWork<>(
                () -> attempt(work),
                new Outcome.Interrupted(),
                outcome -> context.loop().execute(() -> onActionDone(outcome, onDone)));
        running = Optional.of(new RunningAction(action, terminates));
        context.blockingExecutor().execute(action);
    }

    private void onActionDone(Outcome outcome, Consumer<Outcome> onDone) {
        RunningAction done = running.orElseThrow();
        running = Optional.empty();
        if (phase != Phase.CLOSED) {
            onDone.accept(outcome);
            // An action that the outcome has started already uses the changed task.
            if (done.taskChanged && running.isEmpty()) {
                advance();
            }
        }
    }

    private Outcome attempt(InterruptibleWork.Work<Outcome> work) throws InterruptedException {
        try {
            return work.run();
        } catch (RuntimeException | LinkageError e) {
            if (Thread.currentThread().isInterrupted()) {
                LOG.debug("the action was interrupted", e);
                return new Outcome.Interrupted();
            }
            return DriverErrorMapper.toOutcome(task().getId(), e);
        }
    }

    private void handleOutcome(Action action, Outcome outcome) {
        retrying = outcome instanceof Outcome.Retry;
        if (action == Action.PREPARE && TaskStateMachine.isTerminal(status().getState())) {
            // The task was rejected during the action.
            advance();
            return;
        }
        if (action == Action.STOP && outcome instanceof Outcome.Failed failed) {
            // A stop must succeed eventually, so keep retrying.
            warnOnce("task " + task().getId() + " cannot be stopped: " + failed.error());
            scheduleRetry();
            return;
        }
        if (action == Action.WATCH && outcome instanceof Outcome.Done) {
            adopted = true;
            confirmStatus();
            actions.watch((controller, exit) -> context.loop().execute(() -> onExit(controller, exit)));
            return;
        }
        boolean runtimeUnavailable = outcome instanceof Outcome.Retry || outcome instanceof Outcome.Waiting;
        if (action == Action.WATCH
                && runtimeUnavailable
                && !adopted
                && wasRunningAtReboot()
                && context.drivers().hasLocalEngine()
                && !context.awaitingDrivers().getAsBoolean()) {
            // The host has rebooted and the runtime is still unavailable. Report the exit now, or the swarm would keep
            // routing clients to the task.
            controllerHandle.reset(); // Drop the controller, so that the container is checked later.
            handleOutcome(action, new Outcome.Exited(new TaskExit(-1, "its host restarted", true)));
            return;
        }
        TaskStatus before = withVolumes(action);
        TaskStatus after = TaskStateMachine.statusAfter(before, action, withoutFalseCompletion(outcome));
        if (after != before) {
            setStatus(
                    RuntimeStatusMapper.withRuntimeStatus(after, action, outcome, controllerHandle, record.content()));
        }
        if (outcome instanceof Outcome.Retry) {
            scheduleRetry();
        } else if (!(outcome instanceof Outcome.Waiting)) {
            advance();
        }
    }

    /** Only a task that starts reports anonymous volumes, because the leader then selects it as a predecessor. */
    private TaskStatus withVolumes(Action action) {
        return action == Action.START ? new AnonymousVolumes(record.content()).addTo(status()) : status();
    }

    /** Many programs exit with 0 on SIGTERM, so a job's status 0 counts only if nothing can have stopped the job. */
    private Outcome withoutFalseCompletion(Outcome outcome) {
        return outcome instanceof Outcome.Exited ended
                        && ended.exit().successful()
                        && task().hasJobIteration()
                        && (ended.exit().disrupted()
                                || record.hostRestarted() && context.drivers().hasLocalEngine())
                ? new Outcome.Failed(
                        "task: the result is unknown, because the job exited with 0 when it may have been stopped",
                        TaskStatus.Reason.RESULT_UNKNOWN)
                : outcome;
    }

    /** Avoids filling the log with an error that is retried every second. */
    private void warnOnce(String line) {
        if (!line.equals(lastWarning)) {
            lastWarning = line;
            LOG.warn(line);
        }
    }

    private void scheduleRetry() {
        retry = context.loop().after(RETRY_DELAY, this::advance);
    }

    private void onExit(TaskController watched, TaskExit exit) {
        if (phase == Phase.CLOSED
                || controllerHandle.current().filter(watched::equals).isEmpty()) {
            return;
        }
        // A stop in progress reports its own outcome.
        boolean stopping =
                task().getDesiredState().getNumber() >= TaskState.SHUTDOWN_VALUE || hasReached(Phase.REMOVING);
        if (!stopping && status().getState() == TaskState.RUNNING) {
            handleOutcome(Action.WATCH, new Outcome.Exited(exit));
        }
    }

    /**
     * Reports that a status from an earlier boot still holds, as it can for a task on a remote engine. Also adds the
     * anonymous volumes and the directories that the adoption has found.
     */
    private void confirmStatus() {
        TaskStatus confirmed = new AnonymousVolumes(record.content())
                .addTo(status().toBuilder().setBootId(record.currentBootId()).build());
        if (!confirmed.equals(status()) || actions.wasAdopted() && confirmed.getDirectoriesCount() > 0) {
            record.setStatus(confirmed);
            onStatusChange.accept(status());
        }
    }

    private void setStatus(TaskStatus status) {
        if (status.equals(status())) {
            return;
        }
        // Disrupted means that an external event, such as a host reboot, ended the task.
        boolean disrupted = status.getDisrupted()
                || TaskStateMachine.isTerminal(status.getState())
                        && record.hostRestarted()
                        && status.getReason() != TaskStatus.Reason.RESULT_UNKNOWN;
        TaskStatus stamped = status.toBuilder()
                .setTimestamp(Times.timestamp(context.clock().instant()))
                .setDisrupted(disrupted)
                .setBootId(record.currentBootId())
                .build();
        record.setStatus(stamped);
        if (TaskStateMachine.isTerminal(stamped.getState())) {
            actions.onEnded();
        }
        onStatusChange.accept(stamped);
    }

    private void onResourcesRemoved(Outcome outcome) {
        if (outcome instanceof Outcome.Retry retry) {
            if (hasReached(Phase.ABANDON_TIMED_OUT)) {
                actions.leaveBehind(retry.reason());
                finishRemoval();
            } else {
                scheduleRetry();
            }
        } else if (outcome instanceof Outcome.Interrupted) {
            advance();
        } else if (!(outcome instanceof Outcome.Waiting)) {
            if (outcome instanceof Outcome.Failed failed) {
                warnOnce("cannot remove the resources of task " + task().getId() + ": " + failed.error());
                if (!hasReached(Phase.ABANDONING)) {
                    scheduleRetry();
                    return;
                }
            }
            finishRemoval();
        }
    }

    private void finishRemoval() {
        close();
        record.delete();
        onRemoved.run();
    }
}
