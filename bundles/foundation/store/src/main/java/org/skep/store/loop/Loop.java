package org.skep.store.loop;

import java.time.Duration;
import java.time.Instant;

/** An event loop: one thread and a clock. Code that runs on the loop needs no locks. */
public interface Loop extends AutoCloseable {

    Instant now();

    /** Runs {@code work} on this loop's thread, after all previously submitted work. Ignored once closed. */
    void execute(Runnable work);

    /**
     * Runs {@code work} on this loop's thread. Successive calls may be spaced a few milliseconds apart, so that a burst
     * of changes is handled in one batch.
     */
    default void executeSoon(Runnable work) {
        execute(work);
    }

    /** Runs {@code work} on this loop's thread when {@code delay} has passed. Ignored once closed. */
    Timer after(Duration delay, Runnable work);

    /** Interrupts the running work, waits for it to end, and discards queued work. */
    @Override
    void close();

    /** Scheduled work that can be cancelled. */
    interface Timer {
        void cancel();
    }

    /**
     * Like {@link #close}, but waits at most {@code timeout} for the running work to end.
     *
     * @throws InterruptedException if the caller is interrupted while it waits
     */
    default void shutdown(Duration timeout) throws InterruptedException {
        close();
    }
}
