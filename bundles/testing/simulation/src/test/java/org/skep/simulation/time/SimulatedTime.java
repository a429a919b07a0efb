package org.skep.simulation.time;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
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
    final Set<Thread> liveThreads = new HashSet<>();
    private final Deque<Runnable> queued = new ArrayDeque<>();
    private String threadName = "";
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
        runAs("", () -> loops.advance(Duration.ofSeconds(seconds)));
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
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        advance(1);
        if (interrupted.getAsBoolean()) {
            throw new InterruptedException();
        }
    }

    /** Returns whether the product would run the current work on a thread whose name has this prefix. */
    public boolean isOnOwnThread(String prefix) {
        return threadName.startsWith(prefix);
    }

    /** Work that has begun inside the wait of other work must end first, and could wait for that work forever. */
    void runInTurn(String name, Runnable work) {
        queued.add(() -> runAs(name, work));
        if (queued.size() == 1) {
            timers.execute(() -> {
                while (!queued.isEmpty()) {
                    queued.element().run();
                    queued.remove();
                }
            });
        }
    }

    private void runAs(String name, Runnable work) {
        String outer = threadName;
        threadName = name;
        try {
            work.run();
        } finally {
            threadName = outer;
        }
    }

    /** Runs the thread's work soon, without starting the thread. */
    void start(Thread thread) {
        liveThreads.add(thread);
        runInTurn(thread.getName(), () -> {
            if (!thread.isInterrupted()) {
                runUntil(thread::isInterrupted, thread);
            }
            liveThreads.remove(thread);
        });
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
