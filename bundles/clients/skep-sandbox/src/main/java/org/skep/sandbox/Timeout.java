package org.skep.sandbox;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.skep.api.util.Threads;

/** The time that one step of a command may take. */
record Timeout(long seconds) {

    /** For builds and transfers of images. */
    static final Timeout NONE = new Timeout(Integer.MAX_VALUE);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    interface Condition {
        boolean isMet() throws IOException, InterruptedException;
    }

    void await(String description, Condition condition) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (!condition.isMet()) {
            if (System.nanoTime() - deadline > 0) {
                throw expired(description, null);
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    /** Applies the timeout to work that may ignore an interrupt. */
    <T> T call(String description, Callable<T> work) throws IOException, InterruptedException {
        return get(description, start(work));
    }

    static <T> Future<T> start(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        Threads.start("sandbox-step", task);
        return task;
    }

    <T> T get(String description, Future<T> result) throws IOException, InterruptedException {
        try {
            return result.get(seconds, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw expired(description, e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
        } finally {
            result.cancel(true);
        }
    }

    private SandboxException expired(String description, Throwable cause) {
        return new SandboxException(
                "timed out after " + seconds + " seconds while waiting until " + description, cause);
    }
}
