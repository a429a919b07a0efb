package org.skep.overlay;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.skep.api.SkepException;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.util.Threads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The single thread that runs all of the overlay driver's work. Work that is submitted after closing is dropped. */
final class DriverThread {

    private static final Logger LOG = LoggerFactory.getLogger(DriverThread.class);
    private static final long CLOSE_TIMEOUT_SECONDS = 5;

    private final ScheduledThreadPoolExecutor executor = Threads.scheduler("overlay-networks");

    /** Work that was scheduled before {@link #start}, in order. */
    private final List<Runnable> pending = new ArrayList<>();

    private boolean started;
    private volatile Thread current;

    DriverThread() {
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /** Starts the thread, and schedules the work that was submitted before this call. */
    synchronized void start() {
        started = true;
        executor.execute(() -> current = Thread.currentThread());
        pending.forEach(Runnable::run);
        pending.clear();
    }

    boolean isCurrent() {
        return Thread.currentThread().equals(current);
    }

    void execute(Runnable work) {
        schedule(work, Duration.ZERO);
    }

    synchronized void schedule(Runnable work, Duration delay) {
        if (!started) {
            pending.add(() -> schedule(work, delay));
            return;
        }
        try {
            executor.schedule(work, delay.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("Dropping work because the overlay driver has stopped", e);
        }
    }

    /** Call this after {@link #start}. */
    Future<?> scheduleEvery(Duration period, Runnable work) {
        try {
            return executor.scheduleWithFixedDelay(work, period.toNanos(), period.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException stopped) {
            return CompletableFuture.failedFuture(stopped);
        }
    }

    /** Runs the work and waits for its result. An interrupt ends the wait but does not cancel the work. */
    <T> T call(Callable<T> work) throws InterruptedException {
        try {
            return executor.submit(work).get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof SkepException cause) {
                throw cause;
            }
            throw new IllegalStateException(e.getCause());
        } catch (RejectedExecutionException | CancellationException stopped) {
            throw SkepException.external(RuntimeDriver.UNAVAILABLE, "the overlay driver is stopping", "", stopped);
        }
    }

    /** Waits for the current work to finish, so that no change is left half applied. */
    void close() throws InterruptedException {
        executor.shutdown();
        if (!executor.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            executor.shutdownNow();
            executor.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        }
    }
}
