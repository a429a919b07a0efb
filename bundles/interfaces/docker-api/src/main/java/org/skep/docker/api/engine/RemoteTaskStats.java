package org.skep.docker.api.engine;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.Control;
import org.skep.docker.api.http.ApiCall;
import org.skep.docker.api.http.DisconnectWatcher;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.reach.Usage;

/** Serves {@code /containers/{id}/stats} for a task on another node: once, or every second until the task ends. */
record RemoteTaskStats(Supplier<Control> control, DisconnectWatcher disconnectWatcher) {

    private static final Usage NO_USAGE = Usage.getDefaultInstance();

    /** Errors that a retry cannot fix. */
    private static final Set<String> PERMANENT_ERRORS = Set.of(ErrorCodes.NOT_FOUND, ErrorCodes.NOT_A_MANAGER);

    void respond(ApiCall call, Task task) throws IOException, InterruptedException {
        boolean oneShot = call.flag("one-shot");
        if (call.query("stream").isEmpty() || call.flag("stream")) {
            if (oneShot) {
                throw SkepException.user(
                        "INVALID_ARGUMENT",
                        "cannot have stream=true and one-shot=true",
                        "omit one of the two parameters");
            }
            follow(call, task);
            return;
        }
        Usage previous = oneShot ? NO_USAGE : sample(task).orElse(NO_USAGE);
        if (previous.hasTime()) {
            TimeUnit.SECONDS.sleep(1);
        }
        // Like the engine, report zero usage for a task that is not running.
        call.respond(TaskStatsJson.of(task, previous, sample(task).orElse(NO_USAGE)));
    }

    private void follow(ApiCall call, Task task) throws IOException, InterruptedException {
        try (OutputStream stream = call.stream("application/json")) {
            disconnectWatcher.runUntilDisconnect(call.exchange(), () -> {
                Usage previous = NO_USAGE;
                for (Optional<Usage> current = trySample(task);
                        current.isPresent() || !hasEnded(task);
                        current = trySample(task)) {
                    if (current.isPresent()) {
                        stream.write(ApiCall.toJsonLine(TaskStatsJson.of(task, previous, current.get())));
                        stream.flush();
                        previous = current.get();
                    }
                    TimeUnit.SECONDS.sleep(1);
                }
            });
        }
    }

    /** Fetches the task's resource usage from its node. Returns empty if the task is not running. */
    private Optional<Usage> sample(Task task) throws InterruptedException {
        return control.get().taskAccess().usage(List.of(task.getId())).stream().findFirst();
    }

    /**
     * Like {@link #sample}, but returns empty on an error. A busy node or a leader change may affect only one sample,
     * so the stream continues.
     */
    private Optional<Usage> trySample(Task task) throws InterruptedException {
        try {
            return sample(task);
        } catch (SkepException e) {
            return Optional.empty();
        }
    }

    private boolean hasEnded(Task task) {
        try {
            Task current = control.get().tasks().get(task.getId());
            return current.getStatus().getState().getNumber() > TaskState.RUNNING_VALUE;
        } catch (SkepException e) {
            return PERMANENT_ERRORS.contains(e.code());
        }
    }
}
