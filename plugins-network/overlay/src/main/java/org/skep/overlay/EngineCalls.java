package org.skep.overlay;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.skep.api.SkepException;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.util.Threads;

/**
 * Lets the driver's thread do other work while it waits for the engine. During a restart under systemd, the engine's
 * socket accepts requests, and the responses can take a minute.
 */
final class EngineCalls {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private final ExecutorService executor = Threads.pool("overlay-engine", 1);
    private final DriverThread thread;
    private final Runnable meanwhile;

    /** @param meanwhile must not call the engine */
    EngineCalls(DriverThread thread, Runnable meanwhile) {
        this.thread = thread;
        this.meanwhile = meanwhile;
    }

    /** Wraps all methods of an interface to the engine. */
    <T> T wrap(Class<T> type, T target) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    Callable<Object> request = () -> method.invoke(target, arguments);
                    try {
                        return thread.isCurrent() ? await(request) : request.call();
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    private Object await(Callable<Object> request) throws Throwable {
        try {
            Future<Object> response = executor.submit(request);
            while (true) {
                try {
                    return response.get(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
                } catch (TimeoutException e) {
                    meanwhile.run();
                }
            }
        } catch (ExecutionException e) {
            throw e.getCause();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw stopping(e);
        } catch (RejectedExecutionException e) {
            throw stopping(e);
        }
    }

    private static SkepException stopping(Exception cause) {
        return SkepException.external(RuntimeDriver.UNAVAILABLE, "the overlay driver is stopping", "", cause);
    }

    void close() {
        executor.shutdownNow();
    }
}
