package org.skep.api.command;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.skep.api.SkepException;
import org.skep.api.text.Durations;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/**
 * The flag {@code --timeout} of commands that wait. Add it with picocli's {@code @Mixin}. The timeout interrupts the
 * wait as Ctrl-C does, so use it only around a wait whose operation continues after an interrupt.
 */
public final class TimeoutOption {

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = LimitConverter.class,
            description = "Stop waiting after this time, such as 90s or 5m, and fail; the operation continues")
    private Limit limit;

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

    /** Like {@link #call}, for a wait without a result. */
    public void await(String subject, String progressCommand, Action wait) throws InterruptedException {
        call(subject, progressCommand, () -> {
            wait.run();
            return null;
        });
    }

    /**
     * Runs the wait on this thread.
     *
     * @param subject follows the words "waiting for", such as {@code service web}
     * @param progressCommand the command that shows the progress
     * @throws SkepException {@code TIMEOUT}
     */
    public <T> T call(String subject, String progressCommand, Query<T> wait) throws InterruptedException {
        if (limit == null) {
            return wait.run();
        }
        Timer timer = new Timer();
        timer.start(limit.duration());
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
        } finally {
            timer.stop();
        }
        throw SkepException.state(
                "TIMEOUT",
                "timed out after " + limit.text() + " while waiting for " + subject
                        + "; the operation continues in the background",
                "use \"" + progressCommand + "\" to check progress");
    }

    /** Interrupts the thread that created it, but never after {@link #stop}. */
    private static final class Timer {
        private final Thread waiter = Thread.currentThread();
        private final CompletableFuture<Boolean> expiry = new CompletableFuture<>();
        private boolean stopped;
        private boolean expired;

        void start(Duration duration) {
            var unused = expiry.completeOnTimeout(true, duration.toMillis(), TimeUnit.MILLISECONDS)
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

    record Limit(Duration duration, String text) {}

    static final class LimitConverter implements ITypeConverter<Limit> {
        @Override
        public Limit convert(String text) {
            Duration duration;
            try {
                duration = text.matches("[0-9]{1,9}ms")
                        ? Duration.ofMillis(Long.parseLong(text.replace("ms", "")))
                        : Durations.parse("--timeout", text);
            } catch (SkepException e) {
                throw new TypeConversionException("use a duration such as 500ms, 90s or 1h30m");
            }
            if (duration.isZero()) {
                throw new TypeConversionException("use a duration above zero, or omit the flag for no limit");
            }
            return new Limit(duration, text);
        }
    }
}
