package org.skep.api.runtime;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.skep.api.SkepException;

/**
 * Controls one task on this node.
 *
 * <p>{@code prepare}, {@code start}, {@code stop} and {@code remove} are called in that order, by one thread at a time.
 * These four methods block until the operation is done, and must be idempotent, even across a daemon restart. A call is
 * interrupted when the operation is no longer needed, and then throws {@link InterruptedException}. The other methods
 * may be called at any time from any thread.
 */
public interface TaskController extends AutoCloseable {

    /**
     * Creates everything that the task needs, such as its image, directories and container.
     *
     * @throws org.skep.api.SkepException to reject the task with that message
     */
    void prepare() throws InterruptedException;

    /** Called instead of {@link #prepare()}. A runtime whose images can declare volumes overrides this method. */
    default void prepare(ImageVolumeOptions imageVolumes) throws InterruptedException {
        prepare();
    }

    /**
     * Returns the anonymous volumes of a task that this or a previous daemon run has prepared: the volumes at the given
     * targets, and the image's volumes that are not part of another mount. A runtime without images returns nothing.
     *
     * @param declaredTargets the normalized targets of the task's mounts that are anonymous volumes
     */
    default List<AnonymousMount> anonymousMounts(Set<String> declaredTargets) throws InterruptedException {
        return List.of();
    }

    /** Returns the targets of the image's volumes that are part of another mount of a prepared task. */
    default Set<String> nestedVolumes() throws InterruptedException {
        return Set.of();
    }

    /** Returns the targets of a prepared task's mounts at which the image declares a volume. */
    default Set<String> imageVolumeMounts() throws InterruptedException {
        return Set.of();
    }

    /**
     * Starts the task. If the task has a health check, blocks until it is healthy for the first time. May also return
     * because the task has ended: {@link #exited} is then complete, and the task is never reported as running.
     *
     * @throws org.skep.api.SkepException to fail the task with that message, or with the code
     *     {@link RuntimeDriver#UNAVAILABLE} to have {@code start} called again
     */
    void start() throws InterruptedException;

    /**
     * Adopts a task that a previous daemon run started. Called instead of {@code prepare} and {@code start}. A task
     * that ended while the daemon was down is also adopted, and {@code exited} reports its exit.
     *
     * @return false if the task no longer exists in the runtime
     * @throws org.skep.api.SkepException with the code {@link RuntimeDriver#UNAVAILABLE} if the runtime cannot be
     *     queried now
     */
    default boolean adopt() throws InterruptedException {
        return !status().runtimeId().isEmpty();
    }

    /** Returns a stage that completes when the started task exits or is stopped. It never completes exceptionally. */
    CompletionStage<TaskExit> exited();

    /**
     * Sends the stop signal to the task, and kills the task after the grace period. Blocks until the task has ended.
     * Does nothing if the task is not running.
     */
    void stop() throws InterruptedException;

    /** Kills the task immediately. Does nothing if the task is not running. */
    void kill();

    /**
     * Removes all resources of the task from this node, including its logs. Called only when the task is not running.
     */
    void remove();

    /**
     * Like {@link #remove()}, but deletes no volume.
     *
     * @param keptVolumes the result of {@link #anonymousMounts}, which the caller deletes or keeps as old copies
     */
    default void remove(Set<String> keptVolumes) {
        remove();
    }

    /** Returns the current runtime status of the task. */
    TaskRuntimeStatus status();

    /**
     * Sends the selected log lines to {@code sink}, oldest first. Returns immediately.
     *
     * @return a handle that stops the stream when it is closed
     */
    LogFollower logs(LogOptions options, LogSink sink);

    /**
     * Runs a command inside the running task. Returns immediately.
     *
     * @throws org.skep.api.SkepException {@code EXEC_UNSUPPORTED} if this driver does not support exec, or
     *     {@code TASK_NOT_RUNNING}
     */
    default Exec exec(ExecOptions options, ExecSink sink) {
        throw SkepException.user("EXEC_UNSUPPORTED", "the runtime of this node cannot run commands inside tasks", "");
    }

    /**
     * Attaches to the standard streams of the task's main process. A container with the label
     * {@link ContainerLabels#ATTENDED} starts only after this call. Returns immediately.
     *
     * @param options the options, with an empty command
     * @throws org.skep.api.SkepException {@code EXEC_UNSUPPORTED} if this driver does not support attach, or
     *     {@code TASK_NOT_RUNNING}
     */
    default Exec attach(ExecOptions options, ExecSink sink) {
        throw SkepException.user("EXEC_UNSUPPORTED", "the runtime of this node cannot attach to tasks", "");
    }

    /**
     * Returns the task's resource usage, or empty if the task is not running or the driver has no statistics. May block
     * briefly.
     */
    default Optional<TaskUsage> usage() {
        return Optional.empty();
    }

    /**
     * Lists the task's processes. May block briefly.
     *
     * @param options the options for {@code ps}; empty for the default
     * @throws org.skep.api.SkepException {@code PROCESSES_UNSUPPORTED} if this driver cannot list processes, or
     *     {@code TASK_NOT_RUNNING}
     */
    default ProcessTable processes(String options) throws InterruptedException {
        throw SkepException.user(
                "PROCESSES_UNSUPPORTED", "the runtime of this node cannot list the processes of tasks", "");
    }

    /**
     * Returns the task's processes, or empty if the task is not running. May block briefly.
     *
     * @throws org.skep.api.SkepException {@code PAUSE_UNSUPPORTED} if signals from this host cannot pause the task
     */
    default Optional<ProcessTree> processTree() throws InterruptedException {
        throw SkepException.state("PAUSE_UNSUPPORTED", "the runtime of this node cannot pause tasks", "");
    }

    /** Releases this controller without affecting the task, for example because the daemon is stopping. */
    @Override
    void close();
}
