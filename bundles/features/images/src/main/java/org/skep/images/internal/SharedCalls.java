package org.skep.images.internal;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.rpc.UnaryResponse;

/** Runs at most one call for each key. Later callers wait for the running call, and share its result. Thread-safe. */
final class SharedCalls {

    /** The work of a call. */
    @FunctionalInterface
    interface Call {
        void run() throws InterruptedException;
    }

    private final Map<String, CompletableFuture<Void>> running = new ConcurrentHashMap<>();

    void run(String key, Call call) throws InterruptedException {
        CompletableFuture<Void> result = new CompletableFuture<>();
        CompletableFuture<Void> earlier = running.putIfAbsent(key, result);
        if (earlier != null) {
            UnaryResponse.await(earlier);
            return;
        }
        try {
            call.run();
            result.complete(null);
        } catch (RuntimeException e) {
            result.completeExceptionally(e);
            throw e;
        } finally {
            running.remove(key);
            if (!result.isDone()) {
                result.completeExceptionally(SkepException.state(
                        ErrorCodes.INTERRUPTED, "the copy of " + key + " was interrupted", "try again"));
            }
        }
    }
}
