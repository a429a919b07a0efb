package org.skep.alerts.controller;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.skep.api.util.Threads;

/**
 * A call of a source or a channel on its own thread, so that a call that hangs does not block a controller. Only
 * {@link #interrupt} may be called from other threads than the controller's.
 */
final class BackgroundCall<T> {

    /** How long a controller waits for a new call. The controller reads a later result in one of its next calls. */
    static final Duration DEFAULT_WAIT = Duration.ofSeconds(1);

    private final FutureTask<T> task;
    private final Thread thread;
    private final Instant startedAt;
    private boolean timedOut;

    private BackgroundCall(String threadName, Callable<T> callable, Instant now) {
        task = new FutureTask<>(callable);
        thread = Threads.create(threadName, task);
        startedAt = now;
    }

    static <T> BackgroundCall<T> start(String threadName, Callable<T> callable, Instant now) {
        BackgroundCall<T> call = new BackgroundCall<>(threadName, callable, now);
        call.thread.start();
        return call;
    }

    void await(Duration wait) throws InterruptedException {
        thread.join(wait.toMillis());
    }

    /** A call that ignores the interrupt keeps running after its timeout. */
    boolean isRunning() {
        return thread.isAlive();
    }

    /** Interrupts the call if the timeout has passed. Returns true only the first time. */
    boolean timeOut(Duration timeout, Instant now) {
        if (timedOut || Duration.between(startedAt, now).abs().compareTo(timeout) < 0) {
            return false;
        }
        timedOut = true;
        interrupt();
        return true;
    }

    boolean timedOut() {
        return timedOut;
    }

    /** Requires that the call is not running. */
    T result() throws ExecutionException, InterruptedException {
        return task.get();
    }

    void interrupt() {
        thread.interrupt();
    }
}
