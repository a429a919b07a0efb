package org.skep.runtime.process;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.skep.api.SkepException;
import org.skep.api.runtime.HealthCheck;
import org.skep.api.runtime.ProcessTree;
import org.skep.api.util.ChildProcess;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the health check of one task periodically, and reports when the task first becomes healthy or becomes unhealthy.
 */
final class HealthMonitor {

    private static final Logger LOG = LoggerFactory.getLogger(HealthMonitor.class);
    private static final Duration DEFAULT_INTERVAL = Duration.ofSeconds(30);
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration DEFAULT_START_INTERVAL = Duration.ofSeconds(5);
    private static final int DEFAULT_RETRIES = 3;
    private static final int RECORDED_CHECKS = 5;

    private final HealthCheck check;
    private final List<String> command;
    private final Function<List<String>, Process> checkLauncher;
    private final ScheduledExecutorService timer;
    private final Consumer<String> onUnhealthy;
    private final CompletableFuture<Void> healthy = new CompletableFuture<>();
    private final long startNanos = System.nanoTime();
    private final List<Duration> lastDurations = new ArrayList<>();
    private int consecutiveFailures;
    private boolean wasHealthy;
    private boolean closed;

    /** @param onUnhealthy called once, with a one-line reason, when the task becomes unhealthy */
    HealthMonitor(
            HealthCheck check,
            List<String> command,
            Function<List<String>, Process> checkLauncher,
            ScheduledExecutorService timer,
            Consumer<String> onUnhealthy) {
        this.check = check;
        this.command = command;
        this.checkLauncher = checkLauncher;
        this.timer = timer;
        this.onUnhealthy = onUnhealthy;
    }

    /** Returns the command of a check, or empty if the check is disabled. */
    static Optional<List<String>> command(HealthCheck check) {
        List<String> test = check.test();
        if (test.isEmpty() || test.get(0).equals("NONE")) {
            return Optional.empty();
        }
        List<String> words = test.subList(1, test.size());
        if (words.isEmpty() || words.get(0).isBlank()) {
            throw SkepException.user(
                    "HEALTH_CMD_EMPTY", "the health check has no command", "set a command with --health-cmd");
        }
        return switch (test.get(0)) {
            case "CMD" -> Optional.of(List.copyOf(words));
            case "CMD-SHELL" -> Optional.of(List.of("/bin/sh", "-c", String.join(" ", words)));
            default ->
                throw SkepException.user(
                        "HEALTH_TEST_UNKNOWN",
                        "health check of unknown kind '" + test.get(0) + "'",
                        "use NONE, CMD or CMD-SHELL");
        };
    }

    void start() {
        scheduleNext();
    }

    /** Completes when the first check passes. */
    CompletableFuture<Void> healthy() {
        return healthy;
    }

    synchronized Duration margin() {
        return ProcessTree.healthMargin(timeout(), lastDurations);
    }

    private synchronized void recordDuration(long start) {
        lastDurations.add(Duration.ofNanos(System.nanoTime() - start));
        if (lastDurations.size() > RECORDED_CHECKS) {
            lastDurations.remove(0);
        }
    }

    private Duration timeout() {
        return orDefault(check.timeout(), DEFAULT_TIMEOUT);
    }

    synchronized void close() {
        closed = true;
    }

    private synchronized void scheduleNext() {
        if (closed) {
            return;
        }
        Duration delay = inStartPeriod() && !check.startPeriod().isZero()
                ? orDefault(check.startInterval(), DEFAULT_START_INTERVAL)
                : orDefault(check.interval(), DEFAULT_INTERVAL);
        try {
            timer.schedule(this::probe, delay.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("closed", e);
        }
    }

    private void probe() {
        synchronized (this) {
            if (closed) {
                return;
            }
        }
        try {
            long start = System.nanoTime();
            Process process = checkLauncher.apply(command);
            Duration timeout = timeout();
            process.onExit().orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS).whenComplete((ended, failure) -> {
                recordDuration(start);
                if (failure == null) {
                    onResult(ended.exitValue() == 0, "exit " + ended.exitValue());
                } else {
                    ChildProcess.kill(process);
                    onResult(false, "no answer in " + timeout.toMillis() + " ms");
                }
            });
        } catch (RuntimeException e) {
            onResult(false, e.getMessage());
        }
    }

    private void onResult(boolean passed, String detail) {
        if (recordResult(passed)) {
            onUnhealthy.accept(
                    "unhealthy: the health check failed " + maxFailures() + " times in a row (" + detail + ")");
            return;
        }
        if (passed) {
            healthy.complete(null);
        }
        scheduleNext();
    }

    /** @return whether the failure limit is reached */
    private synchronized boolean recordResult(boolean passed) {
        if (closed) {
            return false;
        }
        if (passed) {
            consecutiveFailures = 0;
            wasHealthy = true;
        } else if (!inStartPeriod()) {
            consecutiveFailures++;
        }
        closed = consecutiveFailures >= maxFailures();
        return closed;
    }

    private int maxFailures() {
        return check.retries() == 0 ? DEFAULT_RETRIES : check.retries();
    }

    /** Failures do not count during the start period. */
    private boolean inStartPeriod() {
        return !wasHealthy
                && System.nanoTime() - startNanos < check.startPeriod().toNanos();
    }

    private static Duration orDefault(Duration value, Duration otherwise) {
        return value.isZero() ? otherwise : value;
    }
}
