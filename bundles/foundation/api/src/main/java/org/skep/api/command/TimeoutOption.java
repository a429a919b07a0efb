package org.skep.api.command;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.skep.api.SkepException;
import picocli.CommandLine.Option;

/**
 * The flag {@code --timeout} of commands that wait. Add it with picocli's {@code @Mixin}. The timeout interrupts the
 * wait as Ctrl-C does.
 */
public final class TimeoutOption {

    @Recorded
    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = TimeoutConverter.class,
            description = "Stop waiting after this time, such as 90s or 5m, and fail")
    private Duration limit;

    /** A wait that has a result. */
    @FunctionalInterface
    public interface Query<T> {
        T run() throws InterruptedException;
    }

    /** A wait without a result. */
    @FunctionalInterface
    public interface Action {
        void run() throws InterruptedException;
    }

    public boolean isSet() {
        return limit != null;
    }

    public Optional<Duration> value() {
        return Optional.ofNullable(limit);
    }

    /** Like {@link #call}, for a wait without a result. */
    public void await(String subject, String progressCommand, Action wait) throws InterruptedException {
        call(subject, progressCommand, () -> {
            wait.run();
            return null;
        });
    }

    /**
     * Runs a wait whose operation continues after an interrupt.
     *
     * @param subject follows the words "waiting for", such as {@code service web}
     * @param progressCommand the command that shows the progress
     * @throws SkepException {@code TIMEOUT}
     */
    public <T> T call(String subject, String progressCommand, Query<T> wait) throws InterruptedException {
        return run(
                wait,
                interrupt -> timedOut(
                        subject + "; the operation continues in the background",
                        "use \"" + progressCommand + "\" to check progress"));
    }

    /**
     * Runs an operation that an interrupt ends.
     *
     * @param hint the next step, unless the operation names another step with {@link StillRunning}
     * @throws SkepException {@code TIMEOUT}
     */
    public <T> T callOrAbort(String subject, String hint, Query<T> operation) throws InterruptedException {
        return run(
                operation,
                interrupt -> timedOut(
                        subject,
                        interrupt
                                .filter(StillRunning.class::isInstance)
                                .map(e -> e.getMessage().replace('\n', ' '))
                                .orElse(hint)));
    }

    private SkepException timedOut(String subject, String hint) {
        String time = limit.toMillisPart() == 0
                ? limit.toString().substring("PT".length()).toLowerCase(Locale.ROOT)
                : limit.toMillis() + "ms";
        return SkepException.state("TIMEOUT", "timed out after " + time + " while waiting for " + subject, hint);
    }

    /** @param error creates the error for a timeout, from the exception with which the wait has ended */
    private <T> T run(Query<T> wait, Function<Optional<Exception>, SkepException> error) throws InterruptedException {
        if (limit == null) {
            return wait.run();
        }
        Timer timer = new Timer();
        timer.start(limit);
        try {
            T result = wait.run();
            // A wait may handle the interrupt and return early, which must not count as a success.
            if (!timer.stop()) {
                return result;
            }
        } catch (InterruptedException | SkepException e) {
            if (!timer.stop()) {
                throw e;
            }
            throw error.apply(Optional.of(e));
        } finally {
            timer.stop();
        }
        throw error.apply(Optional.empty());
    }

    /** Interrupts the thread that created it, but never after {@link #stop}. */
    private static final class Timer {
        private final Thread waiter = Thread.currentThread();
        private final CompletableFuture<Boolean> expiry = new CompletableFuture<>();
        private boolean stopped;
        private boolean expired;

        void start(Duration duration) {
            var _ = expiry.completeOnTimeout(true, duration.toMillis(), TimeUnit.MILLISECONDS)
                    .thenRun(this::expire);
        }

        private synchronized void expire() {
            if (!stopped) {
                expired = true;
                waiter.interrupt();
            }
        }

        /** Returns whether the time has expired, and clears the timer's own interrupt. */
        synchronized boolean stop() {
            if (expired && !stopped) {
                Thread.interrupted();
            }
            stopped = true;
            expiry.complete(false);
            return expired;
        }
    }
}
