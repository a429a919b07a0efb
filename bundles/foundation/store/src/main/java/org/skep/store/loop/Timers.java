package org.skep.store.loop;

import java.time.Duration;
import java.time.Instant;
import org.skep.store.loop.Loop.Timer;

/** The clock and timers of a reconciler. */
public interface Timers {

    Instant now();

    /**
     * Runs a step on the reconciler's thread after {@code delay}, unless the reconciler has been resynchronized
     * meanwhile. A step that fails causes a resynchronization.
     */
    Timer after(Duration delay, Step step);

    /** Work that writes to the store. */
    @FunctionalInterface
    interface Step {
        void run() throws InterruptedException;
    }
}
