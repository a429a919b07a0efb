package org.skep.control.plugin;

import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.util.Threads;
import org.skep.control.support.ErrorValues;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A service that a plug-in has registered. Calls run one at a time on a thread of the service, so a plug-in that hangs
 * occupies one thread, and delays a caller only until the timeout.
 */
public final class PluginService<S> {

    private static final Logger LOG = LoggerFactory.getLogger(PluginService.class);

    private final String owner;
    private final Supplier<S> lookup;
    private final Duration timeout;
    private final ThreadPoolExecutor executor;
    private final AtomicReference<String> lastLoggedFailure = new AtomicReference<>("");
    private volatile S service;

    /** @param lookup returns the service, or null if the service cannot be activated */
    PluginService(String owner, Supplier<S> lookup, Duration timeout) {
        this.owner = owner;
        this.lookup = lookup;
        this.timeout = timeout;
        executor = Threads.pool("skep-plugin-call-" + owner, 1);
    }

    /** The symbolic name of the plug-in's bundle. */
    public String owner() {
        return owner;
    }

    /** Starts a call. The timeout begins now, and includes the wait for earlier calls. */
    public <T> Call<T> start(Function<S, T> method) {
        FutureTask<T> task = new FutureTask<>(() -> method.apply(service()));
        try {
            executor.execute(task);
        } catch (RejectedExecutionException e) {
            task.cancel(false);
        }
        return new Call<>(task);
    }

    private S service() {
        S current = service;
        if (current == null) {
            current = lookup.get();
            if (current == null) {
                throw failure("cannot be activated", null);
            }
            service = current;
        }
        return current;
    }

    /** Interrupts the running call, and does not wait for the call to return. */
    void close() {
        executor.shutdownNow().forEach(waiting -> ((Future<?>) waiting).cancel(false));
    }

    /** Logs only a changed failure, because metrics and panels are polled. */
    private SkepException failure(String problem, Throwable cause) {
        String message = "plug-in " + owner + " " + problem;
        if (!lastLoggedFailure.getAndSet(message).equals(message)) {
            LOG.warn("A call failed: {}", message, cause);
        }
        return SkepException.external("PLUGIN_FAILED", message, "see the daemon log, or update the plug-in", cause);
    }

    /** A call that has been started. */
    public final class Call<T> {

        private final FutureTask<T> task;
        private final long deadline = System.nanoTime() + timeout.toNanos();

        private Call(FutureTask<T> task) {
            this.task = task;
        }

        /**
         * Waits for the result, and cancels the call after the timeout.
         *
         * @throws SkepException the plug-in's own error, or {@code PLUGIN_FAILED}
         */
        public T getOrCancel() {
            try {
                return get();
            } finally {
                if (task.cancel(true)) {
                    executor.remove(task);
                }
            }
        }

        /** Like {@link #getOrCancel}, but lets the call continue, so that a later attempt can return the result. */
        public T get() {
            try {
                return task.get(Math.max(0, deadline - System.nanoTime()), TimeUnit.NANOSECONDS);
            } catch (ExecutionException e) {
                if (e.getCause() instanceof SkepException error) {
                    throw error;
                }
                throw failure("failed with " + ErrorValues.sanitize(String.valueOf(e.getCause())), e.getCause());
            } catch (TimeoutException e) {
                throw failure("did not respond within " + timeout.toMillis() + " ms", null);
            } catch (CancellationException e) {
                throw SkepException.state("PLUGIN_FAILED", "plug-in " + owner + " was stopped", "try again");
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw SkepException.state(ErrorCodes.INTERRUPTED, "interrupted while waiting for plug-in " + owner, "");
            }
        }
    }
}
