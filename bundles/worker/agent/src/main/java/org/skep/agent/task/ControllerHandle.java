package org.skep.agent.task;

import java.util.Optional;
import org.skep.agent.state.TaskRecord;
import org.skep.agent.support.DependencyUnavailableException;
import org.skep.agent.support.DriverRegistry;
import org.skep.api.SkepException;
import org.skep.api.runtime.Exec;
import org.skep.api.runtime.ExecOptions;
import org.skep.api.runtime.ExecSink;
import org.skep.api.runtime.LogFollower;
import org.skep.api.runtime.LogOptions;
import org.skep.api.runtime.LogSink;
import org.skep.api.runtime.NodeRuntime;
import org.skep.api.runtime.ProcessTable;
import org.skep.api.runtime.ProcessTree;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.runtime.TaskController;
import org.skep.api.runtime.TaskExit;
import org.skep.api.runtime.TaskRuntimeStatus;
import org.skep.api.runtime.TaskUsage;

/**
 * Holds the {@link TaskController} of one task. The controller is created on first use, and again when the runtime
 * driver changes. Thread-safe.
 */
public final class ControllerHandle {

    private final DriverRegistry drivers;
    private final TaskRecord record;

    /** Held while the controller is created, because two controllers for one task would consume each other's events. */
    private final Object creationLock = new Object();

    // Guarded by this.
    private TaskController controller;
    private NodeRuntime runtime;
    private boolean closed;

    ControllerHandle(DriverRegistry drivers, TaskRecord record) {
        this.drivers = drivers;
        this.record = record;
    }

    /**
     * Returns the controller, and creates it if necessary. May block.
     *
     * @throws DependencyUnavailableException if no runtime driver is available
     * @throws RuntimeException if the driver rejects the task
     */
    TaskController controller() {
        Optional<TaskController> existing = current();
        if (existing.isPresent()) {
            return existing.get();
        }
        synchronized (creationLock) {
            return current().orElseGet(this::create);
        }
    }

    private TaskController create() {
        NodeRuntime present = drivers.runtime()
                .orElseThrow(() -> new DependencyUnavailableException(drivers.missingRuntimeMessage()));
        // Do not hold this object's lock here, because the driver may call its engine.
        TaskController created = present.driver().controller(TaskDescriptionMapper.of(record.content()));
        synchronized (this) {
            if (!closed) {
                controller = created;
                runtime = present;
                return created;
            }
        }
        created.close();
        throw SkepException.state("TASK_CLOSED", "the task is no longer on this node", "");
    }

    /**
     * Like {@link #controller}, but returns empty if the driver rejects the task. The driver has nothing to clean up
     * for such a task.
     */
    Optional<TaskController> controllerIfSupported() {
        try {
            return Optional.of(controller());
        } catch (SkepException e) {
            if (e.code().equals(RuntimeDriver.UNAVAILABLE)) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** Returns the controller if it exists already. */
    synchronized Optional<TaskController> current() {
        return Optional.ofNullable(controller);
    }

    /**
     * Closes the controller if its driver was removed or replaced.
     *
     * @return whether a controller was closed
     */
    synchronized boolean closeIfDriverChanged() {
        if (controller == null || runtime == drivers.runtime().orElse(null)) {
            return false;
        }
        closeController();
        return true;
    }

    /** Closes the controller, so that the next use creates one from the current task description. */
    synchronized void reset() {
        if (controller != null) {
            closeController();
        }
    }

    /**
     * May block.
     *
     * @throws RuntimeException if the driver is missing or fails
     */
    public LogFollower logs(LogOptions options, LogSink sink) {
        return controller().logs(options, sink);
    }

    /**
     * May block.
     *
     * @throws RuntimeException if the driver is missing or fails
     */
    public Exec exec(ExecOptions options, ExecSink sink) {
        return controller().exec(options, sink);
    }

    /**
     * May block.
     *
     * @throws RuntimeException if the driver is missing or fails
     */
    public Exec attach(ExecOptions options, ExecSink sink) {
        return controller().attach(options, sink);
    }

    /** Returns the task's resource usage, or empty if the runtime has no statistics. May block. */
    public Optional<TaskUsage> usage() {
        return current().flatMap(TaskController::usage);
    }

    /**
     * May block.
     *
     * @throws RuntimeException if the driver is missing or fails
     */
    public ProcessTable processes(String options) throws InterruptedException {
        return controller().processes(options);
    }

    /**
     * May block.
     *
     * @throws RuntimeException if the driver is missing or fails
     */
    public Optional<ProcessTree> processTree() throws InterruptedException {
        return controller().processTree();
    }

    Optional<TaskRuntimeStatus> status() {
        return current().map(TaskController::status);
    }

    /** Returns the task's exit status, or empty until the task has ended. */
    Optional<TaskExit> exit() {
        return current().map(existing -> existing.exited().toCompletableFuture().getNow(null));
    }

    /** Releases the controller. The task keeps running. */
    synchronized void close() {
        closed = true;
        if (controller != null) {
            closeController();
        }
    }

    private void closeController() {
        controller.close();
        controller = null;
    }
}
