package org.skep.agent.task;

import java.util.Optional;
import java.util.function.BiConsumer;
import org.skep.agent.state.TaskRecord;
import org.skep.agent.state.TaskRegistryAuth;
import org.skep.agent.support.DependencyUnavailableException;
import org.skep.agent.task.TaskStateMachine.Action;
import org.skep.agent.task.TaskStateMachine.Outcome;
import org.skep.api.SkepException;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.runtime.TaskController;
import org.skep.api.runtime.TaskExit;
import org.skep.api.text.FailureText;
import org.skep.protocol.TaskState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The blocking steps of one task's lifecycle. {@link TaskManager} runs one step at a time, on a worker thread. */
final class TaskActions {

    private static final Logger LOG = LoggerFactory.getLogger(TaskActions.class);

    /** What this daemon run has established about the task's container or process, through the current driver. */
    private enum Container {
        UNCHECKED,
        PREPARED,
        /** The sources were present directly before the start. */
        CHECKED,
        STARTED,
        /** The exit will be reported. */
        WATCHED,
        /** The task has terminated, and no operator has left its container running. */
        STOPPED
    }

    private final TaskContext context;
    private final TaskRecord record;
    private final ControllerHandle controllerHandle;
    private final ReplicaVolumeTracker replicaVolumes;

    private volatile Container container = Container.UNCHECKED;
    private volatile boolean logArchived;
    private volatile String leftoverReason = "";

    TaskActions(TaskContext context, TaskRecord record, ControllerHandle controllerHandle) {
        this.context = context;
        this.record = record;
        this.controllerHandle = controllerHandle;
        this.replicaVolumes = context.attachments().replicaVolumes();
        replicaVolumes.register(record, controllerHandle);
    }

    void onRuntimeRemoved() {
        container = Container.UNCHECKED;
    }

    /** Whether an earlier daemon run has started the task. */
    boolean wasAdopted() {
        return container != Container.STARTED;
    }

    boolean isWatched() {
        return container == Container.WATCHED;
    }

    /** @param onExit called on any thread, with the controller that reported the exit */
    void watch(BiConsumer<TaskController, TaskExit> onExit) {
        controllerHandle.current().ifPresent(controller -> {
            container = Container.WATCHED;
            controller.exited().thenAccept(exit -> onExit.accept(controller, exit));
        });
    }

    boolean isLogArchived() {
        return logArchived;
    }

    String leftoverReason() {
        return leftoverReason;
    }

    void leaveBehind(String reason) {
        leftoverReason = reason;
    }

    Outcome run(Action action) throws InterruptedException {
        switch (action) {
            case PREPARE -> {
                TaskRegistryAuth.requirePresent(record.content());
                context.expander().expand(record);
                prepare();
            }
            case START -> {
                if (container == Container.UNCHECKED) {
                    // A previous daemon run prepared the task. Its container and mounts may be gone.
                    prepare();
                }
                replicaVolumes.requireExclusive(record);
                if (container == Container.PREPARED) {
                    // The task may have waited for a long time since its preparation.
                    context.attachments().sources().check(record);
                    container = Container.CHECKED;
                }
                start();
                context.attachments().sources().addMissing(record);
                Optional<TaskExit> exit = controllerHandle.exit();
                if (exit.isPresent()) {
                    // The task has already exited. Do not report RUNNING, because the managers would then stop the task
                    // that this task replaces, and start dependent services.
                    return new Outcome.Exited(exit.get());
                }
                verifyNetworks();
                context.attachments().networks().notifyConnected(record.content());
                container = Container.STARTED;
            }
            case WATCH -> {
                if (!TaskAttachments.isAttached(record.content())) {
                    context.attachments().attach(record);
                }
                if (container != Container.STARTED) {
                    if (!controllerHandle.controller().adopt()) {
                        return new Outcome.Exited(
                                new TaskExit(-1, "its container or process no longer exists on this node"));
                    }
                    recordUnknownVolumes();
                    context.attachments().networks().notifyConnected(record.content());
                    context.attachments().sources().addMissing(record);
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

    /** A container that fails or is not healthy yet may already have written to its volumes. */
    private void start() throws InterruptedException {
        try {
            controllerHandle.controller().start();
        } catch (SkepException e) {
            recordUnknownVolumes();
            throw e;
        }
        recordUnknownVolumes();
    }

    /** An error must not end the task, which may be running. */
    private void recordUnknownVolumes() throws InterruptedException {
        try {
            if (record.content().getAnonymousVolumesCount() == 0) {
                replicaVolumes.recordMounted(record, controllerHandle.controller());
            }
        } catch (SkepException e) {
            if (e.code().equals(RuntimeDriver.UNAVAILABLE)) {
                throw e;
            }
            LOG.warn(
                    "cannot report the anonymous volumes of task {}: {}",
                    record.task().getId(),
                    FailureText.describe(
                            e.getMessage(), "task inspect " + record.task().getId()));
        }
    }

    private void prepare() throws InterruptedException {
        replicaVolumes.inherit(record);
        replicaVolumes.markNamed(record);
        context.attachments().attach(record);
        context.attachments().sources().check(record);
        if (context.secretFiles().provide(record)) {
            // An earlier controller has a task description without the secrets.
            controllerHandle.reset();
        }
        controllerHandle.controller().prepare(new AnonymousVolumes(record.content()).imageVolumeOptions());
        // The runtime inspects each container after its start, so a task without volumes needs no request here.
        if (!new AnonymousVolumes(record.content()).all().isEmpty()) {
            replicaVolumes.recordMounted(record, controllerHandle.controller());
        }
        container = Container.PREPARED;
    }

    /**
     * Verifies the task's network connections. Stops the task if the check fails permanently, because a failed task
     * must not keep running.
     */
    private void verifyNetworks() throws InterruptedException {
        try {
            context.attachments().networks().verify(record.content());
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
        return record.status().getState().getNumber() >= TaskState.PREPARING_VALUE
                && TaskAttachments.isAttached(record.content());
    }

    Outcome cleanUp() throws InterruptedException {
        if (mayHaveBeenStartedManually()) {
            try {
                Optional<TaskController> controller = controllerHandle.controllerIfSupported();
                if (controller.isPresent() && controller.get().adopt()) {
                    controller.get().stop();
                }
                container = Container.STOPPED;
            } finally {
                if (container != Container.STOPPED) {
                    controllerHandle.reset(); // Drop the controller, so that the check is repeated.
                }
            }
        }
        context.secretFiles().remove(record);
        context.attachments().detach(record);
        return new Outcome.Done();
    }

    /** @param abandoning whether the node leaves its swarm, and cannot wait for missing drivers */
    Outcome removeResources(boolean abandoning) throws InterruptedException {
        if (wasPrepared() || TaskStateMachine.isTerminal(record.status().getState())) {
            try {
                Optional<TaskController> controller = controllerHandle.controllerIfSupported();
                if (controller.isPresent()) {
                    if (!TaskStateMachine.isTerminal(record.status().getState())) {
                        controller.get().stop();
                    }
                    // A node that leaves its swarm deletes the archive.
                    if (!logArchived && !abandoning && hasLog(/* follow= */ false)) {
                        logArchived = context.logArchiver().archive(record.task(), controller.get()::logs);
                    }
                    replicaVolumes.removeContainer(record, controller.get());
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
        replicaVolumes.release(record);
        return new Outcome.Done();
    }

    /**
     * Whether this terminated task has a container that was not checked since the daemon started. An operator may have
     * started the container manually; the container then runs alongside the task's replacement.
     */
    private boolean mayHaveBeenStartedManually() {
        return container != Container.STOPPED
                && controllerHandle.current().isEmpty()
                && !record.status().getContainer().getContainerId().isEmpty();
    }

    /** Whether a task that has terminated still needs {@link #cleanUp}. */
    boolean needsCleanUp() {
        return mayHaveBeenStartedManually()
                || record.content().getVolumePathsCount() > 0
                || record.content().getNetworkNamesCount() > 0
                || !record.content().getFiles().isEmpty();
    }

    /**
     * Whether the task can have log lines. A STARTING task can, because a task stays in that state until it is healthy.
     *
     * <p>If the task was prepared before the daemon restarted, its container may be replaced before it starts. To avoid
     * following the old container, {@code follow} then requires the state RUNNING.
     */
    boolean hasLog(boolean follow) {
        TaskState firstStateWithLog =
                follow && container == Container.UNCHECKED ? TaskState.RUNNING : TaskState.STARTING;
        return record.status().getState().getNumber() >= firstStateWithLog.getNumber()
                && record.status().getState() != TaskState.REJECTED
                && record.task().getSpec().hasContainer();
    }

    /** Called on the event loop, before the task's final status is reported. */
    void onEnded() {
        replicaVolumes.onEnded(record);
    }
}
