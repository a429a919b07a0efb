package org.skep.command.support.progress;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.skep.api.SkepException;
import org.skep.api.command.StillRunning;

/** Reads a state repeatedly until the state is final or a deadline has passed. Use an instance for one wait. */
public final class WaitLoop<T> {

    /** Reads the current state. */
    @FunctionalInterface
    public interface Probe<T> {
        T read() throws InterruptedException;
    }

    /** Blocks until the state may have changed. */
    @FunctionalInterface
    public interface Pause<T> {
        void after(T state) throws InterruptedException;
    }

    private final Probe<T> probe;
    private final Pause<T> pause;
    private InstantSource clock = () -> Instant.EPOCH.plusNanos(System.nanoTime());
    private Instant deadline = Instant.MAX;
    private Consumer<T> progress = state -> {};
    private String detachedMessage = "";

    public WaitLoop(Probe<T> probe, Pause<T> pause) {
        this.probe = probe;
        this.pause = pause;
    }

    public static <T> WaitLoop<T> every(Duration interval, Probe<T> probe) {
        return new WaitLoop<>(probe, state -> Thread.sleep(interval.toMillis()));
    }

    /** Limits the wait. A change of the host's time does not affect the limit. */
    public WaitLoop<T> timeout(Duration timeout) {
        return deadline(clock, clock.instant().plus(timeout));
    }

    public WaitLoop<T> deadline(InstantSource source, Instant time) {
        clock = source;
        deadline = time;
        return this;
    }

    /** Passes every state to the consumer, including the last state. */
    public WaitLoop<T> progress(Consumer<T> consumer) {
        progress = consumer;
        return this;
    }

    /** Makes Ctrl-C print the message, for an operation that continues without the command. */
    public WaitLoop<T> detachedMessage(String message) {
        detachedMessage = message;
        return this;
    }

    /** Returns the last state, which is not final if the deadline has passed. Reads the state at least once. */
    public T until(Predicate<T> isFinal) throws InterruptedException {
        try {
            while (true) {
                T state = probe.read();
                progress.accept(state);
                if (isFinal.test(state) || !clock.instant().isBefore(deadline)) {
                    return state;
                }
                pause.after(state);
            }
        } catch (InterruptedException e) {
            throw detachedMessage.isEmpty() ? e : new StillRunning(detachedMessage);
        } catch (SkepException e) {
            // The interrupt arrived during a call to the leader.
            if (!detachedMessage.isEmpty() && Thread.interrupted()) {
                throw new StillRunning(detachedMessage);
            }
            throw e;
        }
    }
}
