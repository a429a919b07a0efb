package org.skep.control.support;

import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;

/** Wakes threads that wait for OSGi services to become available. Thread-safe. */
public final class ChangeSignal {

    /** Counts the changes, so that a thread does not wait for a change that has already happened. */
    private long changeCount;

    /** Set when a wait times out without a change. Later waits then fail immediately, until the next change. */
    private boolean timedOut;

    /** Signals a change and wakes all waiting threads. */
    public synchronized void signal() {
        changeCount++;
        timedOut = false;
        notifyAll();
    }

    /** Allows threads to wait again after a timeout. */
    public synchronized void resetTimeout() {
        timedOut = false;
    }

    /** Returns the number of changes so far. */
    public synchronized long count() {
        return changeCount;
    }

    /**
     * Waits until the caller should try again.
     *
     * @param seenCount the number of changes before the caller's last attempt
     * @param remainingNanos the caller's remaining timeout
     * @param maxWaitMillis the maximum time for this wait, for changes that are not signaled
     * @return false if the caller should give up
     * @throws SkepException {@code INTERRUPTED}
     */
    public synchronized boolean await(long seenCount, long remainingNanos, long maxWaitMillis) {
        if (remainingNanos <= 0 || timedOut) {
            timedOut |= changeCount == seenCount;
            return false;
        }
        try {
            if (changeCount == seenCount) {
                wait(Math.min(maxWaitMillis, remainingNanos / 1_000_000 + 1));
            }
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SkepException.state(ErrorCodes.INTERRUPTED, "interrupted while waiting for a leader", "");
        }
    }
}
