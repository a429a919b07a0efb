package org.skep.orchestrator.restart;

import java.time.Duration;
import java.time.Instant;
import java.util.SplittableRandom;
import org.skep.orchestrator.plan.RestartRules;
import org.skep.orchestrator.plan.TaskStates;
import org.skep.protocol.CrashLoop;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Times;

/**
 * Computes the delay before a task is restarted. The restart policy's delay is the minimum. Each consecutive early
 * failure doubles the delay, so that crash loops use few resources. A jitter of 20% keeps tasks from restarting at the
 * same time.
 */
final class RestartBackoff {

    private static final Duration MAX_DELAY = Duration.ofMinutes(5);
    private static final Duration MIN_BACKOFF = Duration.ofSeconds(1);

    /** With a restart delay below one second, this many failures are restarted without backoff. */
    private static final int FAILURES_WITHOUT_BACKOFF = 5;

    private static final double JITTER = 0.2;
    private static final Duration MIN_STABLE_RUN = Duration.ofSeconds(10);
    private static final Duration MAX_STABLE_RUN = Duration.ofMinutes(10);

    private RestartBackoff() {}

    /** Returns the crash loop state for the replacement of an ended task. */
    static CrashLoop nextCrashLoop(Task ended, Task replacement, Instant now) {
        int failures = failures(ended, replacement);
        return CrashLoop.newBuilder()
                .setFailures(failures)
                .setRejected(ended.getStatus().getState() == TaskState.REJECTED)
                .setNextTry(Times.timestamp(now.plus(delay(replacement, failures))))
                .build();
    }

    /** Counts consecutive failures. A new spec or a stable run resets the count. */
    private static int failures(Task ended, Task replacement) {
        if (!TaskStates.hasFailed(ended) || !ended.getSpecVersion().equals(replacement.getSpecVersion())) {
            return 0;
        }
        return ranStably(ended) ? 1 : ended.getCrashLoop().getFailures() + 1;
    }

    private static boolean ranStably(Task ended) {
        Duration tenfold = RestartRules.delay(ended).multipliedBy(10);
        Duration stableRun = max(MIN_STABLE_RUN, min(tenfold, MAX_STABLE_RUN));
        return TaskStates.runningSince(ended)
                .filter(since -> !TaskStates.statusTime(ended).isBefore(since.plus(stableRun)))
                .isPresent();
    }

    static Duration delay(Task replacement, int failures) {
        Duration minDelay = RestartRules.delay(replacement);
        boolean hasShortDelay = minDelay.compareTo(MIN_BACKOFF) < 0;
        int doublings = hasShortDelay ? failures - FAILURES_WITHOUT_BACKOFF - 1 : failures - 1;
        if (hasShortDelay ? doublings < 0 : doublings <= 0) {
            return minDelay;
        }
        double backoffMillis =
                max(minDelay, MIN_BACKOFF).toMillis() * Math.pow(2, doublings) * jitter(replacement.getId());
        Duration maxDelay = maxDelay(replacement);
        Duration wait = backoffMillis < maxDelay.toMillis() ? Duration.ofMillis((long) backoffMillis) : maxDelay;
        return max(minDelay, wait);
    }

    /**
     * Returns the maximum delay. With a restart window, the delay is capped so that twice the maximum number of
     * attempts fit in the window. Otherwise the backoff could keep a task from ever reaching its attempt limit.
     */
    private static Duration maxDelay(Task task) {
        long attempts = task.getSpec().getRestart().getMaxAttempts();
        Duration window = Times.duration(task.getSpec().getRestart().getWindow());
        return attempts == 0 || window.isZero() ? MAX_DELAY : min(MAX_DELAY, window.dividedBy(2 * attempts));
    }

    /**
     * Returns a factor between 0.8 and 1.2. The factor is derived from the random task ID, so that a new leader
     * computes the same value.
     */
    private static double jitter(String taskId) {
        return 1 - JITTER + 2 * JITTER * new SplittableRandom(taskId.hashCode()).nextDouble();
    }

    private static Duration min(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    private static Duration max(Duration one, Duration other) {
        return one.compareTo(other) > 0 ? one : other;
    }
}
