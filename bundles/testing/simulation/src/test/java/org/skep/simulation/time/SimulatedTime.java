package org.skep.simulation.time;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.skep.store.loop.Loop;
import org.skep.store.testing.ManualLoops;

/**
 * The clock, the threads and the random IDs of one run. Everything runs on the thread that created this object: code
 * that would block advances the clock instead, which runs all other work. See {@link SystemCalls}.
 */
public final class SimulatedTime implements AutoCloseable {

    private static final ThreadLocal<SimulatedTime> CURRENT = new ThreadLocal<>();

    public final ManualLoops loops = new ManualLoops();
    final SplittableRandom ids;

    /** The boot ID of the host whose daemon is starting. */
    public String bootId = "";

    private final Loop timers = loops.open("simulation");
    private BooleanSupplier interrupted = () -> false;

    public SimulatedTime(long seed) {
        ids = new SplittableRandom(seed);
        CURRENT.set(this);
    }

    static Optional<SimulatedTime> current() {
        return Optional.ofNullable(CURRENT.get());
    }

    public Instant now() {
        return loops.now();
    }

    public void advance(long seconds) {
        loops.advance(Duration.ofSeconds(seconds));
    }

    public void after(long seconds, Runnable work) {
        timers.after(Duration.ofSeconds(seconds), work);
    }

    /** Runs work whose waits end with an {@link InterruptedException} once the condition holds. */
    public void runUntil(BooleanSupplier condition, Runnable work) {
        BooleanSupplier outer = interrupted;
        interrupted = condition;
        try {
            work.run();
        } finally {
            interrupted = outer;
            Thread.interrupted();
        }
    }

    /** All waits of the product are loops, so a fixed pause changes only how often they poll. */
    void pause() throws InterruptedException {
        advance(1);
        if (interrupted.getAsBoolean()) {
            throw new InterruptedException();
        }
    }

    /** Returns a pool that passes its work to the executor, and starts no thread. */
    public ThreadPoolExecutor pool(Executor executor) {
        return new ThreadPoolExecutor(0, 1, 0, TimeUnit.SECONDS, new SynchronousQueue<>()) {
            @Override
            public void execute(Runnable work) {
                executor.execute(() -> {
                    if (!isShutdown()) {
                        runUntil(this::isShutdown, work);
                    }
                });
            }
        };
    }

    @Override
    public void close() {
        CURRENT.remove();
    }
}
