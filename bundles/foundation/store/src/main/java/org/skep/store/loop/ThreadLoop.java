package org.skep.store.loop;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.skep.api.util.Threads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An event loop with a dedicated thread, which ends while the loop has no work and no timer. */
final class ThreadLoop implements Loop {

    private static final Logger LOG = LoggerFactory.getLogger(ThreadLoop.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);
    /**
     * The minimum interval between runs of work from {@link #executeSoon}. It is longer than a small store write takes,
     * but too short for users to notice.
     */
    private static final Duration BATCH_INTERVAL = Duration.ofMillis(3);

    private final String name;
    private final AtomicReference<Thread> thread = new AtomicReference<>();
    private final ScheduledThreadPoolExecutor executor;
    /** The earliest {@link System#nanoTime} at which work from {@link #executeSoon} may run. */
    private volatile long nextBatchNanos = System.nanoTime();

    ThreadLoop(String name) {
        this.name = name;
        executor = Threads.scheduler(work -> {
            Thread worker = Threads.create(name, work);
            thread.set(worker);
            return worker;
        });
    }

    @Override
    public Instant now() {
        return Instant.now();
    }

    @Override
    public void execute(Runnable work) {
        after(Duration.ZERO, work);
    }

    @Override
    public void executeSoon(Runnable work) {
        Duration delay = Duration.ofNanos(Math.max(nextBatchNanos - System.nanoTime(), 0));
        after(delay, () -> {
            nextBatchNanos = System.nanoTime() + BATCH_INTERVAL.toNanos();
            work.run();
        });
    }

    @Override
    public Timer after(Duration delay, Runnable work) {
        try {
            Future<?> future = executor.schedule(() -> run(work), delay.toNanos(), TimeUnit.NANOSECONDS);
            return () -> future.cancel(false);
        } catch (RejectedExecutionException e) {
            return () -> {};
        }
    }

    private void run(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException | Error e) {
            LOG.error("{}: {}", name, e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        executor.shutdownNow();
        if (Thread.currentThread() == thread.get()) {
            return;
        }
        try {
            if (!executor.awaitTermination(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.warn("{} did not stop within {} s", name, CLOSE_TIMEOUT.toSeconds());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void shutdown(Duration timeout) throws InterruptedException {
        executor.shutdownNow();
        executor.awaitTermination(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }
}
