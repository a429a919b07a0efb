package org.skep.plugins.internal;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.osgi.framework.BundleException;
import org.skep.api.SkepException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs each step that calls a bundle's code on a separate thread, so that a bundle that blocks cannot block the caller. */
final class BundleTasks {

    private static final String TIMED_OUT = "BUNDLE_BLOCKED";
    static final String CANCELLED = "BUNDLE_CANCELLED";

    private static final Logger LOG = LoggerFactory.getLogger(BundleTasks.class);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** By symbolic name, the last thread that has ignored an interrupt. Java cannot end such a thread. */
    private final Map<String, Thread> blockedThreads = new ConcurrentHashMap<>();

    interface Step {
        void run() throws BundleException, InterruptedException;
    }

    /**
     * Runs the step, and interrupts the step after the timeout. An interrupt of the caller takes effect after the step,
     * so that the caller can still undo a failed step.
     *
     * @param failure the start of the error message
     * @param gracePeriod the time that the step gets to end after the timeout
     * @throws SkepException if the step fails or times out
     */
    void run(String bundle, String failure, Duration timeout, Duration gracePeriod, Step step) {
        run(bundle, failure, timeout, gracePeriod, () -> false, step);
    }

    /** Also interrupts the step as soon as the step is cancelled. */
    void run(
            String bundle,
            String failure,
            Duration timeout,
            Duration gracePeriod,
            BooleanSupplier cancelled,
            Step step) {
        FutureTask<Void> task = new FutureTask<>(() -> {
            step.run();
            return null;
        });
        Thread thread = new Thread(task, "skep-bundle-" + bundle);
        thread.setDaemon(true);
        thread.start();
        long start = System.nanoTime();
        while (!join(thread, POLL_INTERVAL)) {
            if (cancelled.getAsBoolean()) {
                abort(bundle, thread, gracePeriod);
                throw cancelled(failure);
            }
            if (System.nanoTime() - start >= timeout.toNanos()) {
                StackTraceElement[] stack = thread.getStackTrace();
                Throwable blocked = new Throwable("the stack of " + thread.getName());
                blocked.setStackTrace(stack);
                LOG.warn("{} within {}", failure, format(timeout), blocked);
                abort(bundle, thread, gracePeriod);
                throw SkepException.external(
                        TIMED_OUT, failure + ": timed out after " + format(timeout) + location(stack), "", null);
            }
        }
        try {
            task.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof SkepException known ? known : BundleInstaller.failure(failure, e.getCause());
        } catch (InterruptedException e) {
            throw new IllegalStateException("the task has ended, so get() does not wait", e);
        }
    }

    static SkepException cancelled(String failure) {
        return SkepException.state(CANCELLED, failure + ": this version is no longer requested", "");
    }

    /** Returns whether the step did not end on its own. */
    static boolean wasAborted(SkepException failure) {
        return failure.code().equals(TIMED_OUT) || failure.code().equals(CANCELLED);
    }

    /** Returns whether an earlier step of the bundle still runs. */
    boolean isBlocked(String bundle) {
        blockedThreads.values().removeIf(thread -> !thread.isAlive());
        return blockedThreads.containsKey(bundle);
    }

    /** Repeats the interrupt, because the next component may block too. */
    private void abort(String bundle, Thread thread, Duration gracePeriod) {
        long start = System.nanoTime();
        do {
            thread.interrupt();
        } while (!join(thread, POLL_INTERVAL) && System.nanoTime() - start < gracePeriod.toNanos());
        if (thread.isAlive()) {
            blockedThreads.put(bundle, thread);
        }
    }

    /** Returns whether the thread has ended. Keeps the caller's interrupt flag. */
    private static boolean join(Thread thread, Duration timeout) {
        long start = System.nanoTime();
        boolean interrupted = false;
        while (thread.isAlive() && System.nanoTime() - start < timeout.toNanos()) {
            try {
                TimeUnit.NANOSECONDS.timedJoin(thread, timeout.toNanos() - (System.nanoTime() - start));
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return !thread.isAlive();
    }

    /** Names the innermost method that belongs to neither the JDK nor the framework. */
    private static String location(StackTraceElement[] stack) {
        return Stream.of(stack)
                .filter(frame -> frame.getModuleName() == null
                        && !frame.getClassName().matches("org\\.(apache\\.felix|osgi|skep\\.plugins)\\..*"))
                .findFirst()
                .map(frame -> " in " + frame.getClassName() + "." + frame.getMethodName())
                .orElse("");
    }

    private static String format(Duration timeout) {
        return timeout.toMillis() % 1000 == 0 ? timeout.toSeconds() + "s" : timeout.toMillis() + "ms";
    }
}
