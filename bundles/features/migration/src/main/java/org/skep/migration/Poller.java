package org.skep.migration;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.skep.api.SkepException;
import org.skep.command.support.progress.WaitLoop;

/** Repeats checks and requests until they succeed or time out. */
record Poller(InstantSource clock, Sleeper sleeper) {
    /** For tasks to stop or start. */
    static final Duration TASK_TIMEOUT = Duration.ofMinutes(5);

    /** For a manager to accept a request or to schedule a task. */
    static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration INTERVAL = Duration.ofMillis(150);

    /** Blocks the thread. */
    @FunctionalInterface
    interface Sleeper {
        void sleep(Duration duration) throws InterruptedException;
    }

    /** Returns one line for each condition that is not met yet. */
    @FunctionalInterface
    interface Check {
        List<String> pending() throws InterruptedException;
    }

    /** A request that can be repeated. */
    @FunctionalInterface
    interface Request {
        void send() throws InterruptedException;
    }

    /** Returns the conditions that are not met at the timeout. A failed check counts as such a condition. */
    List<String> poll(Duration timeout, Check check) throws InterruptedException {
        return new WaitLoop<>(() -> pending(check), pending -> sleeper.sleep(INTERVAL))
                .deadline(clock, clock.instant().plus(timeout))
                .until(List::isEmpty);
    }

    private static List<String> pending(Check check) throws InterruptedException {
        try {
            return check.pending();
        } catch (SkepException e) {
            return List.of(e.getMessage());
        }
    }

    /** @param operation completes "cannot ..." in the error message */
    void await(String operation, Duration timeout, Check check) throws InterruptedException {
        List<String> pending = poll(timeout, check);
        if (!pending.isEmpty()) {
            throw SkepException.state(
                    "MIGRATION_FAILED", "cannot " + operation + ": " + String.join("; ", pending), "");
        }
    }

    /** Retries a request, because version conflicts, elections and stopping tasks cause temporary errors. */
    void retry(String operation, Request request) throws InterruptedException {
        await(operation, REQUEST_TIMEOUT, () -> {
            request.send();
            return List.of();
        });
    }
}
