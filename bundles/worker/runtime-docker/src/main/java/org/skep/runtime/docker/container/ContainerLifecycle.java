package org.skep.runtime.docker.container;

import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.skep.api.SkepException;
import org.skep.api.runtime.ContainerLabels;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.runtime.TaskDescription;
import org.skep.api.runtime.TaskExit;
import org.skep.api.runtime.TaskRuntimeStatus;
import org.skep.api.text.FailureText;
import org.skep.runtime.docker.client.EngineGateway;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the state of a task's container from the engine's events, and inspects the container when events may have been
 * missed. No thread blocks on a running container.
 */
public final class ContainerLifecycle {

    private static final Logger LOG = LoggerFactory.getLogger(ContainerLifecycle.class);
    private static final TaskRuntimeStatus NO_CONTAINER = new TaskRuntimeStatus("", 0, List.of());

    /**
     * How long to wait for the OOM status after an exit. The engine is notified of a container's exit and of its OOM
     * kill separately, in either order.
     */
    private static final long OOM_EVENT_DELAY_SECONDS = 1;

    /** An interruptible action. */
    public interface Work {
        void run() throws InterruptedException;
    }

    private final TaskDescription task;
    private final EngineGateway engine;
    private final Executor inspectExecutor;
    private final Executor stopExecutor;
    private final Work stopAction;
    private final StopSignals signals;
    private final CompletableFuture<TaskExit> exit = new CompletableFuture<>();

    /** Completes when the container is first healthy, or exits. */
    private final CompletableFuture<Void> healthyOrExited = new CompletableFuture<>();

    /** Completes with the reason when a Compose container first becomes unhealthy. Such a container keeps running. */
    private final CompletableFuture<String> firstUnhealthy = new CompletableFuture<>();

    private volatile TaskRuntimeStatus status = NO_CONTAINER;

    /** The task ID in the container's labels, which the engine's events carry. */
    private volatile String eventTaskId;

    /** The container was started or adopted in this daemon run. */
    private volatile boolean started;

    /** The container was inspected, so its PID, ports and health are known. */
    private volatile boolean inspected;

    /** The container's volumes, once the container was inspected. */
    private volatile Optional<ContainerVolumes> volumes = Optional.empty();

    /** The start time by the engine's clock, once the container was inspected. */
    private volatile Instant startedAt = Instant.MIN;

    /** A die event was received. */
    private volatile boolean died;

    /** Whether this driver requested the stop. */
    private volatile boolean stopping;

    /** Why this driver stops the task as unhealthy; otherwise empty. */
    private volatile String unhealthyReason = "";

    /** Why Skep stopped the task to replace it; otherwise empty. */
    private volatile String replacementReason = "";

    /**
     * @param inspectExecutor runs requests that return quickly
     * @param stopExecutor runs requests that wait for a container to stop
     * @param stopAction stops the task
     */
    public ContainerLifecycle(
            TaskDescription task,
            EngineGateway engine,
            Executor inspectExecutor,
            Executor stopExecutor,
            Work stopAction) {
        this.task = task;
        this.eventTaskId = task.id();
        this.engine = engine;
        this.inspectExecutor = inspectExecutor;
        this.stopExecutor = stopExecutor;
        this.stopAction = stopAction;
        this.signals = new StopSignals(task);
        exit.thenRun(() -> healthyOrExited.complete(null));
    }

    TaskDescription task() {
        return task;
    }

    TaskRuntimeStatus status() {
        return status;
    }

    Optional<ContainerVolumes> volumes() {
        return volumes;
    }

    String eventTaskId() {
        return eventTaskId;
    }

    void setEventTaskId(String taskId) {
        eventTaskId = taskId;
    }

    /** The container's ID, or empty if no container is known. */
    String containerId() {
        return status.runtimeId();
    }

    boolean isStarted() {
        return started;
    }

    boolean hasEnded() {
        return exit.isDone();
    }

    boolean isRunning() {
        return started && !exit.isDone();
    }

    boolean isInspected() {
        return inspected;
    }

    public CompletionStage<TaskExit> exited() {
        return exit.minimalCompletionStage();
    }

    // Called by the task's controller.

    /** Records a container that was created but not started. */
    public void onCreated(String id) {
        status = new TaskRuntimeStatus(id, 0, List.of());
    }

    /** Records a container that was started in this daemon run or an earlier one. */
    void onAdopted(ContainerSnapshot container) {
        if (container.hasEnded() && container.exitCode() == 0) {
            signals.recover(new PastEvents(engine), container);
        }
        started = true;
        update(container);
    }

    /** Records the start, and inspects the container unless it has already been inspected. */
    void onStarted() throws InterruptedException {
        started = true;
        if (!inspected) {
            refresh();
        }
    }

    /**
     * Waits until the container is healthy or has exited.
     *
     * @throws SkepException {@code TASK_UNHEALTHY} if the container was stopped as unhealthy before it was ever
     *     healthy; {@link RuntimeDriver#UNHEALTHY} if the container is unhealthy but keeps running, and may still
     *     become healthy
     */
    void awaitHealthy() throws InterruptedException {
        try {
            CompletableFuture.anyOf(healthyOrExited, firstUnhealthy).get();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
        if (!unhealthyReason.isEmpty()) {
            throw SkepException.external("TASK_UNHEALTHY", unhealthyReason, "", null);
        }
        if (!healthyOrExited.isDone()) {
            throw SkepException.external(RuntimeDriver.UNHEALTHY, firstUnhealthy.join(), "", null);
        }
    }

    /** Records that the controller is stopping the container, so that the exit is expected. */
    void stopping() {
        stopping = true;
    }

    /** Stops the container and reports the exit as a disruption, so that the task is replaced. */
    void replace(String reason, Work stop) {
        replacementReason = reason;
        inBackground(stopExecutor, stop);
    }

    /** Waits briefly for the die event, and inspects the container if none arrives. */
    void confirmExit() throws InterruptedException {
        if (!started) {
            return;
        }
        try {
            exit.get(1, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            refresh();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    void onRemoved() {
        status = NO_CONTAINER;
        exit.complete(new TaskExit(-1, "removed"));
    }

    // Called by the thread that reads the engine's events. These methods must not block.

    /** Handles a kill event. */
    public void signalled(String signalNumber) {
        if (!isAwaitingResume()) {
            signals.record(signalNumber);
        }
    }

    /** @param time the time of the event by the engine's clock */
    void died(int code, Instant time) {
        if (isAwaitingResume()) {
            return;
        }
        if (time.isBefore(startedAt) || !inspected && reusesContainer()) {
            // The event probably belongs to an earlier run of the container, unless the clock was set back. Inspect the
            // container to find out.
            refreshAsync();
            return;
        }
        died = true;
        boolean stoppedExternally = wasStoppedExternally(Instant.now());
        if (code == 0 && unhealthyReason.isEmpty()) {
            // An engine that shuts down stops its containers first. Exit code 0 from such a container does not mean
            // success.
            complete(new TaskExit(0, stoppedExternally ? "it was stopped outside Skep" : "", stoppedExternally));
        } else {
            // The die event does not report an OOM kill, so inspect the container.
            inBackground(inspectExecutor, () -> {
                Optional<ContainerSnapshot> container = inspect();
                if (container.filter(ContainerSnapshot::hasEnded).isPresent()) {
                    update(container.get());
                } else {
                    String removalReason = container.isPresent() ? "" : "its container was removed";
                    String reason = unhealthyReason.isEmpty() ? removalReason : unhealthyReason;
                    complete(new TaskExit(code, reason, reason.isEmpty() && stoppedExternally));
                }
            });
        }
    }

    /**
     * A task runs only once. If its container is started again after the task ended, stops the container, because
     * another task has replaced this task.
     */
    void onStartEvent() {
        if (died || hasEnded()) {
            exit.thenRun(() -> inBackground(stopExecutor, this::stopRestartedContainer));
        }
    }

    private void stopRestartedContainer() throws InterruptedException {
        if (inspect().filter(container -> !container.hasEnded()).isPresent()) {
            LOG.info("Stopping the container of task {}, which was started again after the task ended", task.name());
            stopAction.run();
        }
    }

    void onDestroyed() {
        if (started) {
            complete(new TaskExit(-1, "its container was removed"));
        }
    }

    void onHealthy() {
        healthyOrExited.complete(null);
    }

    void onUnhealthy() {
        refreshAsync();
    }

    private void refreshAsync() {
        inBackground(inspectExecutor, () -> inspect().ifPresent(this::update));
    }

    private boolean reusesContainer() {
        return !task.container().resumes().isEmpty();
    }

    /**
     * Whether the task reuses a container that it has not started yet. Events until the start belong to an earlier task
     * and are ignored; {@link #onStarted} inspects the container instead.
     */
    private boolean isAwaitingResume() {
        return !started && reusesContainer();
    }

    /**
     * Inspects the container, because events may have been missed.
     *
     * @param engineWasDown whether the engine was unavailable in the meantime
     */
    public void resync(boolean engineWasDown) {
        inBackground(inspectExecutor, () -> {
            Optional<ContainerSnapshot> container = inspect();
            if (container.isEmpty()) {
                onDestroyed();
            } else if (engineWasDown && container.get().hasEnded()) {
                // A container that stopped with the engine may have exit code 0, which does not mean success.
                TaskExit result = exitOf(container.get());
                complete(
                        result.reason().isEmpty()
                                ? new TaskExit(result.code(), "the Docker Engine stopped", true)
                                : result);
            } else {
                update(container.get());
            }
        });
    }

    private void refresh() throws InterruptedException {
        Optional<ContainerSnapshot> container = inspect();
        if (container.isPresent()) {
            update(container.get());
        } else {
            onDestroyed();
        }
    }

    private Optional<ContainerSnapshot> inspect() throws InterruptedException {
        String id = status.runtimeId();
        if (id.isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    new ContainerSnapshot(engine.call(client -> engine.raw().inspect("containers", id))));
        } catch (NotFoundException e) {
            return Optional.empty();
        }
    }

    private void update(ContainerSnapshot container) {
        if (!inspected) {
            startedAt = container.startedAt();
            volumes = Optional.of(ContainerVolumes.of(container));
            signals.inspected(container);
            inspected = true;
        }
        status = new TaskRuntimeStatus(container.id(), container.pid(), container.ports());
        if (mayHaveRunOutOfMemory(container)) {
            inBackground(
                    CompletableFuture.delayedExecutor(OOM_EVENT_DELAY_SECONDS, TimeUnit.SECONDS, inspectExecutor),
                    () -> complete(exitOf(reinspect(container))));
        } else if (container.hasEnded()) {
            complete(exitOf(container));
        } else {
            switch (container.health()) {
                case "healthy", "none", "" -> healthyOrExited.complete(null);
                case "unhealthy" -> handleUnhealthy("unhealthy container: " + container.lastHealthCheckOutput());
                default -> LOG.trace("Task {} is not healthy yet", task.name());
            }
        }
    }

    /**
     * Whether the container was just killed for no known reason. It must then be inspected again, because the engine
     * may record an OOM kill only after the exit.
     */
    private boolean mayHaveRunOutOfMemory(ContainerSnapshot container) {
        return container.wasKilled()
                && !stopping
                && container.endedAt().plusSeconds(OOM_EVENT_DELAY_SECONDS).isAfter(Instant.now())
                && exitOf(container).equals(new TaskExit(container.exitCode(), ""));
    }

    private ContainerSnapshot reinspect(ContainerSnapshot ended) throws InterruptedException {
        try {
            return inspect().filter(ContainerSnapshot::hasEnded).orElse(ended);
        } catch (SkepException | DockerException e) {
            LOG.debug("Cannot inspect the container of task {} again", task.name(), e);
            return ended;
        }
    }

    private TaskExit exitOf(ContainerSnapshot container) {
        String reason = unhealthyReason.isEmpty()
                ? container.failureReason(task.limits().limitMemoryBytes())
                : unhealthyReason;
        return new TaskExit(
                container.exitCode(), reason, reason.isEmpty() && wasStoppedExternally(container.endedAt()));
    }

    private boolean wasStoppedExternally(Instant endedAt) {
        return !stopping && signals.causedExit(endedAt);
    }

    /**
     * Stops an unhealthy container, because the engine only reports the health status. A Compose container keeps
     * running, as it does with Docker Compose.
     */
    private void handleUnhealthy(String reason) {
        if (task.container().labels().containsKey(ContainerLabels.PROJECT)) {
            firstUnhealthy.complete(reason);
            return;
        }
        boolean first = unhealthyReason.isEmpty();
        unhealthyReason = reason;
        if (first) {
            LOG.info("Stopping task {}: {}", task.name(), FailureText.describe(reason, "task inspect " + task.id()));
        }
        inBackground(stopExecutor, stopAction);
    }

    private void complete(TaskExit result) {
        TaskRuntimeStatus last = status;
        if (!last.runtimeId().isEmpty()) {
            status = new TaskRuntimeStatus(last.runtimeId(), 0, List.of());
        }
        exit.complete(replacementReason.isEmpty() ? result : new TaskExit(result.code(), replacementReason, true));
    }

    /**
     * Runs work on the executor, and only logs failures. The resync repeats failed work when the engine is available
     * again.
     */
    private void inBackground(Executor executor, Work work) {
        try {
            executor.execute(() -> {
                try {
                    work.run();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                } catch (SkepException | DockerException e) {
                    LOG.debug("A background operation for task {} failed", task.name(), e);
                } catch (RuntimeException e) {
                    LOG.warn("A background operation for task {} failed", task.name(), e);
                }
            });
        } catch (RejectedExecutionException e) {
            LOG.debug("The driver is closed, so task {} is left for its next start", task.name());
        }
    }
}
