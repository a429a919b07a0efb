package org.skep.api.testing;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Polls until a condition becomes true. */
public final class Eventually {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private Eventually() {}

    /** May be evaluated many times. */
    @FunctionalInterface
    public interface Condition {
        boolean holds() throws Exception;
    }

    /** @param description the expected condition, for the failure message */
    public static void eventually(String description, Condition condition) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!holds(description, condition)) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("condition not met within " + TIMEOUT.toSeconds() + " s: " + description);
            }
            LockSupport.parkNanos(Duration.ofMillis(5).toNanos());
        }
    }

    private static boolean holds(String description, Condition condition) {
        try {
            return condition.holds();
        } catch (Exception e) {
            throw new AssertionError("failed: " + description, e);
        }
    }
}
