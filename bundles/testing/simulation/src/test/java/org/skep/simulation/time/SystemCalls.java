package org.skep.simulation.time;

import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.nio.channels.FileChannel;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.skep.agent.support.BootId;
import org.skep.api.util.Threads;
import org.skep.protocol.Ids;

/** Replaces the product's calls that would make a run slow or irreproducible. Other threads get the real calls. */
public final class SystemCalls {

    /** Names the class that has the replaced method. For an instance method, the first parameter is the instance. */
    @Retention(RetentionPolicy.RUNTIME)
    @interface Replaces {
        Class<?> value();
    }

    private SystemCalls() {}

    @Replaces(Clock.class)
    public static Clock systemUTC() {
        return SimulatedTime.current().map(time -> time.loops.clock()).orElseGet(Clock::systemUTC);
    }

    @Replaces(InstantSource.class)
    public static InstantSource system() {
        return systemUTC();
    }

    @Replaces(Instant.class)
    public static Instant now() {
        return systemUTC().instant();
    }

    @Replaces(System.class)
    public static long nanoTime() {
        return SimulatedTime.current()
                .map(time -> ChronoUnit.NANOS.between(Instant.EPOCH, time.now()))
                .orElseGet(System::nanoTime);
    }

    @Replaces(Ids.class)
    public static String random() {
        return SimulatedTime.current().map(time -> Ids.random(time.ids)).orElseGet(Ids::random);
    }

    @Replaces(BootId.class)
    public static String read() {
        return SimulatedTime.current().map(time -> time.bootId).orElseGet(BootId::read);
    }

    /** The caller of a plug-in waits for the result, so such a call runs at once. */
    @Replaces(Threads.class)
    public static ThreadPoolExecutor pool(String name, int size) {
        return SimulatedTime.current()
                .map(time -> time.pool(
                        name.startsWith("skep-plugin-call") ? Runnable::run : work -> time.runInTurn(name, work)))
                .orElseGet(() -> Threads.pool(name, size));
    }

    @Replaces(Thread.class)
    public static void start(Thread thread) {
        SimulatedTime.current()
                .filter(time -> thread.getName().startsWith("skep-volume"))
                .ifPresentOrElse(time -> time.start(thread), thread::start);
    }

    @Replaces(Thread.class)
    public static boolean isAlive(Thread thread) {
        return thread.isAlive()
                || SimulatedTime.current()
                        .filter(time -> time.liveThreads.contains(thread))
                        .isPresent();
    }

    @Replaces(Thread.class)
    public static void sleep(long millis) throws InterruptedException {
        if (!pause()) {
            Thread.sleep(millis);
        }
    }

    @Replaces(Object.class)
    public static void wait(Object monitor, long millis) throws InterruptedException {
        if (!pause()) {
            TimeUnit.MILLISECONDS.timedWait(monitor, millis == 0 ? Long.MAX_VALUE : millis);
        }
    }

    @Replaces(Semaphore.class)
    public static boolean tryAcquire(Semaphore permits, long timeout, TimeUnit unit) throws InterruptedException {
        return permits.tryAcquire() || permits.tryAcquire(pause() ? 0 : timeout, unit);
    }

    @Replaces(Semaphore.class)
    public static void acquire(Semaphore permits) throws InterruptedException {
        while (!tryAcquire(permits, 1, TimeUnit.DAYS)) {
            Thread.onSpinWait();
        }
    }

    @Replaces(FileChannel.class)
    public static void force(FileChannel file, boolean metadata) throws IOException {
        if (SimulatedTime.current().isEmpty()) {
            file.force(metadata);
        }
    }

    /** @return false if this thread runs no simulation */
    private static boolean pause() throws InterruptedException {
        Optional<SimulatedTime> time = SimulatedTime.current();
        if (time.isPresent()) {
            time.get().pause();
        }
        return time.isPresent();
    }
}
