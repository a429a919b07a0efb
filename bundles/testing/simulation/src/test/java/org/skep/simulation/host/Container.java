package org.skep.simulation.host;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.skep.api.SkepException;
import org.skep.api.runtime.LogFollower;
import org.skep.api.runtime.LogOptions;
import org.skep.api.runtime.LogSink;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.runtime.TaskController;
import org.skep.api.runtime.TaskDescription;
import org.skep.api.runtime.TaskExit;
import org.skep.api.runtime.TaskRuntimeStatus;

/** One task on a {@link SimulatedEngine}. The tag of the image selects the program's behavior. */
public final class Container implements TaskController {

    /** The argument of a program that ends by itself, as a job or a pre-start step does. */
    public static final String FINITE = "finite";

    private static final int WORK_SECONDS = 15;

    public final TaskDescription task;
    public final Host host;

    private final CompletableFuture<TaskExit> exit = new CompletableFuture<>();
    private boolean started;

    Container(TaskDescription task, Host host) {
        this.task = task;
        this.host = host;
    }

    public boolean isWorking() {
        return started && !exit.isDone();
    }

    public boolean isFinite() {
        return task.container().args().contains(FINITE);
    }

    public String service() {
        return task.serviceName();
    }

    public String image() {
        return task.container().image();
    }

    /** Returns the task's name without its ID, such as {@code web.1}. */
    public String slot() {
        return task.name().substring(0, task.name().lastIndexOf('.'));
    }

    public void end(int code) {
        exit.complete(new TaskExit(code, ""));
    }

    @Override
    public void prepare() {
        host.engine.pullIfMissing(image(), "");
    }

    @Override
    public void start() {
        if (started || exit.isDone()) {
            return;
        }
        if (image().contains(":hang")) {
            host.observer.failedToStart(this);
            throw SkepException.state(RuntimeDriver.UNAVAILABLE, "the program is not healthy yet", "");
        }
        if (image().contains(":crash") || host.failingServices.contains(service())) {
            host.observer.failedToStart(this);
            end(1);
            return;
        }
        started = true;
        host.observer.started(this);
        if (isFinite()) {
            host.time.after(WORK_SECONDS, () -> {
                if (isWorking()) {
                    host.observer.finished(this);
                    end(0);
                }
            });
        }
    }

    /** Every program exits with 0 on SIGTERM. */
    @Override
    public void stop() {
        boolean wasWorking = isWorking();
        end(0);
        if (wasWorking) {
            host.observer.stopped(this);
        }
    }

    @Override
    public void kill() {
        stop();
    }

    @Override
    public CompletionStage<TaskExit> exited() {
        return exit;
    }

    @Override
    public void remove() {
        host.engine.containers.remove(task.id());
    }

    @Override
    public TaskRuntimeStatus status() {
        return new TaskRuntimeStatus(task.id(), 0, List.of());
    }

    @Override
    public LogFollower logs(LogOptions options, LogSink sink) {
        sink.end("");
        return () -> {};
    }

    @Override
    public void close() {}

    @Override
    public String toString() {
        return slot() + " (" + image() + ") on " + host.name;
    }
}
