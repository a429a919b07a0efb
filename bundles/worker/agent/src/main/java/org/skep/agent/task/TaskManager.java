package org.skep.agent.task;

import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.skep.agent.DependencyUnavailableException;
import org.skep.agent.DriverRegistry;
import org.skep.agent.InterruptibleWork;
import org.skep.agent.log.LogArchiver;
import org.skep.agent.network.NetworkMapCache;
import org.skep.agent.secret.TaskSecretFiles;
import org.skep.agent.task.TaskStateMachine.Action;
import org.skep.agent.task.TaskStateMachine.Outcome;
import org.skep.api.SkepException;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.runtime.TaskController;
import org.skep.api.runtime.TaskExit;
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

    /**
     * The dependencies that all task managers of an agent share.
     *
     * @param awaitingDrivers whether the daemon has just started, so that more drivers may yet register
     */
    public record Context(
            Loop loop,
            ExecutorService blockingExecutor,
            Clock clock,
            DriverRegistry drivers,
            TaskAttachments attachments,
            NetworkMapCache networks,
            TemplateExpander expander,
            TaskSecretFiles secretFiles,
            LogArchiver logArchiver,
            BooleanSupplier awaitingDrivers) {}

    private final Context context;
    private final TaskRecord record;
    private final ControllerHandle controllerHandle;
    private final ConnectionDrain drain;
    private final Consumer<TaskStatus> onStatusChange;
    private final Runnable onRemoved;

    private Optional<InterruptibleWork<Outcome>> currentAction = Optional.empty();
    /** The task was updated while an action was running. */
    private boolean changedDuringAction;
    /**
     * Whether the current action stops or removes the task. Such an action is not cancelled, because repeating it would
     * send a second stop signal.
     */
    private boolean terminating;

    private boolean watchingForExit;
    /**
     * Whether this daemon run has found the task's container or process running. If so, a host reboot has not ended the
     * task.
     */
    private boolean adopted;

    private boolean preparedInThisRun;
    private boolean startedInThisRun;
    /** The controller was created with outdated registry credentials. */
    private boolean credentialsChanged;

    /** The task has terminated, and its container is known to be stopped. */
    private volatile boolean cleanedUp;

    private volatile boolean logArchived;

    private boolean removing;
    private boolean abandoning;
    private boolean abandonTimedOut;
    private volatile String leftoverReason = "";
    private String lastWarning = "";
    private boolean closed;
    private Loop.Timer retry = () -> {};

    /**
     * @param onStatusChange called on the loop with every new status
     * @param onRemoved called on the loop once the task is removed from this node
     */
    public TaskManager(Context context, TaskRecord record, Consumer<TaskStatus> onStatusChange, Runnable onRemoved) {
        this.context = context;
        this.record = record;
        this.controllerHandle = new ControllerHandle(context.drivers(), record);
        this.drain = new ConnectionDrain(context.loop(), context.networks(), context.attachments());
        this.onStatusChange = onStatusChange;
        this.onRemoved = onRemoved;
    }

    public Task task() {
        return record.task();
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
            if (assigned.getDesiredState().getNumber() >= TaskState.SHUTDOWN_VALUE && !terminating) {
                cancelAction();
            }
        }
        credentialsChanged |= TaskRegistryAuth.update(record, assigned);
        advance();
    }

    /** Stops the task and removes all its resources from this node. */
    public void remove() {
        removing = true;
        if (!terminating) {
            cancelAction();
        }
        advance();
    }

    /**
     * Like {@link #remove}, but does not wait for missing drivers, and waits only briefly for an unavailable engine.
     */
    public void abandon() {
        abandoning = true;
        context.loop().after(ABANDON_TIMEOUT, () -> abandonTimedOut = true);
        remove();
    }

    /** Returns why an abandoned task could not be removed completely, or an empty string if the task was removed. */
    public String leftoverReason() {
        return leftoverReason;
    }

    /**
     * Handles added or removed drivers.
     *
     * @return whether the task's runtime driver was removed
     */
    public boolean driversChanged() {
        boolean runtimeRemoved = controllerHandle.closeIfDriverChanged();
        if (runtimeRemoved) {
            watchingForExit = false;
            preparedInThisRun = false;
            startedInThisRun = false;
            cleanedUp = false;
            // Cancel the current action, which would otherwise wait forever for the removed driver.
            cancelAction();
        }
        advance();
        return runtimeRemoved;
    }

    /** Releases the task's controller. The task keeps running. */
    public void close() {
        closed = true;
        cancelAction();
        controllerHandle.close();
    }

    /** Whether the task was running when the host went down, and its exit has not been checked yet. */
    public boolean wasRunningAtReboot() {
        return status().getState() == TaskState.RUNNING && record.hostRestarted();
    }

    /**
     * Whether the task can have log lines. A STARTING task can, because a task stays in that state until it is healthy.
     *
     * <p>If the task was prepared before the daemon restarted, its container may be replaced before it starts. To avoid
     * following the old container, {@code follow} then requires the state RUNNING.
     */
    public boolean hasLog(boolean follow) {
        TaskState firstStateWithLog = follow && !preparedInThisRun ? TaskState.RUNNING : TaskState.STARTING;
        return status().getState().getNumber() >= firstStateWithLog.getNumber()
                && status().getState() != TaskState.REJECTED
                && task().getSpec().hasContainer();
    }

    /** Whether the task is being removed and its log is in the archive. The runtime may no longer have the log. */
    public boolean isLogArchived() {
        return logArchived;
    }

    /** Returns the task's controller, for operations that do not change the task's state, such as logs and exec. */
    public ControllerHandle controllerHandle() {
        return controllerHandle;
    }

    private void cancelAction() {
        currentAction.ifPresent(InterruptibleWork::cancel);
    }

    public void advance() {
        if (closed) {
            return;
        }
        if (currentAction.isPresent()) {
            changedDuringAction = true;
            return;
        }
        changedDuringAction = false;
        retry.cancel();
        if (removing) {
            if (!abandoning && !drain.drained(record.content(), this::advance)) {
                return;
            }
            terminating = true;
            runInBackground(this::removeResources, this::onResourcesRemoved);
            return;
        }
        Action action = TaskStateMachine.nextAction(status().getState(), task().getDesiredState());
        if (action == Action.STOP && !drain.drained(record.content(), this::advance)) {
            return;
        }
        terminating = action == Action.STOP;
        switch (action) {
            case NONE -> {
                if (TaskStateMachine.isTerminal(status().getState())
                        && (mayHaveBeenStartedManually() || holdsAttachments())) {
                    runInBackground(this::cleanUp, this::onCleanedUp);
                }
            }
            case ACCEPT -> handleOutcome(action, new Outcome.Done());
            case WATCH -> {
                if (!watchingForExit) {
                    runInBackground(() -> runAction(action), outcome -> handleOutcome(action, outcome));
                }
            }
            default -> {
                if (action == Action.PREPARE && credentialsChanged) {
                    // Recreate the controller with the new registry credentials. Do so only before PREPARE, because a
                    // controller cannot start a container that another controller created.
                    credentialsChanged = false;
                    controllerHandle.reset();
                }
                setStatus(TaskStateMachine.statusDuring(status(), action));
                runInBackground(() -> runAction(action), outcome -> handleOutcome(action, outcome));
            }
        }
    }

    /**
     * Whether this terminated task has a container that was not checked since the daemon started. An operator may have
     * started the container manually; the container then runs alongside the task's replacement.
     */
    private boolean mayHaveBeenStartedManually() {
        return !cleanedUp
                && controllerHandle.current().isEmpty()
                && !status().getContainer().getContainerId().isEmpty();
    }

    private void onCleanedUp(Outcome outcome) {
        if (outcome instanceof Outcome.Retry) {
            scheduleRetry();
        } else if (outcome instanceof Outcome.Interrupted) {
            advance();
        }
    }

    private boolean holdsAttachments() {
        return record.content().getVolumePathsCount() > 0
                || record.content().getNetworkNamesCount() > 0
                || !record.content().getFiles().isEmpty();
    }

    private void runInBackground(InterruptibleWork.Work<Outcome> work, Consumer<Outcome> onDone) {
        InterruptibleWork<Outcome> action =
                new InterruptibleWork<>(() -> attempt(work), new Outcome.Interrupted(), outcome -> context.loop()
                        .execute(() -> {
                            currentAction = Optional.empty();
                            if (!closed) {
                                onDone.accept(outcome);
                                if (changedDuringAction) {
                                    advance();
                                }
                            }
                        }));
        currentAction = Optional.of(action);
        context.blockingExecutor().execute(action);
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

    private Outcome runAction(Action action) throws InterruptedException {
        switch (action) {
            case PREPARE -> {
                TaskRegistryAuth.requirePresent(record.content());
                context.expander().expand(record);
                context.attachments().attach(record);
                context.secretFiles().provide(record);
                controllerHandle.controller().prepare();
                preparedInThisRun = true;
            }
            case START -> {
                if (!preparedInThisRun) {
                    // A previous daemon run prepared the task. Its container and mounts may be gone.
                    context.attachments().attach(record);
                    context.secretFiles().provide(record);
                    controllerHandle.controller().prepare();
                    preparedInThisRun = true;
                }
                controllerHandle.controller().start();
                Optional<TaskExit> exit = controllerHandle.exit();
                if (exit.isPresent()) {
                    // The task has already exited. Do not report RUNNING, because the managers would then stop the task
                    // that this task replaces, and start dependent services.
                    return new Outcome.Exited(exit.get());
                }
                verifyNetworks();
                context.attachments().notifyConnected(record.content());
                startedInThisRun = true;
            }
            case WATCH -> {
                if (!TaskAttachments.isAttached(record.content())) {
                    context.attachments().attach(record);
                }
                if (!startedInThisRun) {
                    if (!controllerHandle.controller().adopt()) {
                        return new Outcome.Exited(
                                new TaskExit(-1, "its container or process no longer exists on this node"));
                    }
                    context.attachments().notifyConnected(record.content());
                }
            }
            case STOP -> {
                if (wasPrepared()) {
                    controllerHandle.controller().stop();
                }
            }
            case NONE, ACCEPT -> throw new IllegalStateException(action.toString());
        }
        return new Outcome.Done();
    }

    /**
     * Verifies the task's network connections. Stops the task if the check fails permanently, because a failed task
     * must not keep running.
     */
    private void verifyNetworks() throws InterruptedException {
        try {
            context.attachments().verify(record.content());
        } catch (SkepException e) {
            if (!e.code().equals(RuntimeDriver.UNAVAILABLE)) {
                controllerHandle.controller().stop();
            }
            throw e;
        }
    }

    /**
     * Whether the task has reached PREPARING and has its volumes and networks. Otherwise there is nothing to stop, and
     * the driver might reject the task.
     */
    private boolean wasPrepared() {
        return status().getState().getNumber() >= TaskState.PREPARING_VALUE
                && TaskAttachments.isAttached(record.content());
    }

    private void handleOutcome(Action action, Outcome outcome) {
        if (action == Action.STOP && outcome instanceof Outcome.Failed failed) {
            // A stop must succeed eventually, so keep retrying.
            warnOnce("task " + task().getId() + " cannot be stopped: " + failed.error());
            scheduleRetry();
            return;
        }
        if (action == Action.WATCH && outcome instanceof Outcome.Done) {
            adopted = true;
            confirmStatus();
            watch();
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
        TaskStatus before = status();
        TaskStatus after = TaskStateMachine.statusAfter(before, action, outcome);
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

    private void watch() {
        Optional<TaskController> watched = controllerHandle.current();
        watchingForExit = watched.isPresent();
        watched.ifPresent(controller ->
                controller.exited().thenAccept(exit -> context.loop().execute(() -> onExit(controller, exit))));
    }

    private void onExit(TaskController watched, TaskExit exit) {
        if (closed || controllerHandle.current().filter(watched::equals).isEmpty()) {
            return;
        }
        // A stop in progress reports its own outcome.
        boolean stopping = task().getDesiredState().getNumber() >= TaskState.SHUTDOWN_VALUE || removing;
        if (!stopping && status().getState() == TaskState.RUNNING) {
            handleOutcome(Action.WATCH, new Outcome.Exited(exit));
        }
    }

    /** Reports that a status from an earlier boot still holds, as it can for a task on a remote engine. */
    private void confirmStatus() {
        if (!status().getBootId().equals(record.currentBootId())) {
            record.setStatus(
                    status().toBuilder().setBootId(record.currentBootId()).build());
            onStatusChange.accept(status());
        }
    }

    private void setStatus(TaskStatus status) {
        if (status.equals(status())) {
            return;
        }
        // Disrupted means that an external event, such as a host reboot, ended the task.
        boolean disrupted =
                status.getDisrupted() || TaskStateMachine.isTerminal(status.getState()) && record.hostRestarted();
        TaskStatus stamped = status.toBuilder()
                .setTimestamp(Times.timestamp(context.clock().instant()))
                .setDisrupted(disrupted)
                .setBootId(record.currentBootId())
                .build();
        record.setStatus(stamped);
        onStatusChange.accept(stamped);
    }

    private Outcome cleanUp() throws InterruptedException {
        if (mayHaveBeenStartedManually()) {
            try {
                Optional<TaskController> controller = controllerHandle.controllerIfSupported();
                if (controller.isPresent() && controller.get().adopt()) {
                    controller.get().stop();
                }
                cleanedUp = true;
            } finally {
                if (!cleanedUp) {
                    controllerHandle.reset(); // Drop the controller, so that the check is repeated.
                }
            }
        }
        context.secretFiles().remove(record);
        context.attachments().detach(record);
        return new Outcome.Done();
    }

    private Outcome removeResources() throws InterruptedException {
        if (wasPrepared() || TaskStateMachine.isTerminal(status().getState())) {
            try {
                Optional<TaskController> controller = controllerHandle.controllerIfSupported();
                if (controller.isPresent()) {
                    if (!TaskStateMachine.isTerminal(status().getState())) {
                        controller.get().stop();
                    }
                    archiveLog(controller.get());
                    controller.get().remove();
                }
            } catch (DependencyUnavailableException e) {
                if (!abandoning) {
                    throw e;
                }
                leftoverReason = e.getMessage();
            }
        }
        context.secretFiles().remove(record);
        if (!context.attachments().detach(record) && !abandoning) {
            return new Outcome.Waiting("a driver that the task used is missing");
        }
        context.attachments().removeAnonymousVolumes(task());
        return new Outcome.Done();
    }

    private void archiveLog(TaskController controller) throws InterruptedException {
        // A node that leaves its swarm deletes the archive.
        if (!logArchived && !abandoning && hasLog(/* follow= */ false)) {
            logArchived = context.logArchiver().archive(task(), controller::logs);
        }
    }

    private void onResourcesRemoved(Outcome outcome) {
        if (outcome instanceof Outcome.Retry retry) {
            if (abandonTimedOut) {
                leftoverReason = retry.reason();
                finishRemoval();
            } else {
                scheduleRetry();
            }
        } else if (outcome instanceof Outcome.Interrupted) {
            advance();
        } else if (!(outcome instanceof Outcome.Waiting)) {
            if (outcome instanceof Outcome.Failed failed) {
                warnOnce("cannot remove the resources of task " + task().getId() + ": " + failed.error());
                if (!abandoning) {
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
