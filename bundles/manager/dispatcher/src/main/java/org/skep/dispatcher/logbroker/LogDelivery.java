package org.skep.dispatcher.logbroker;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.util.Threads;
import org.skep.protocol.LogMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers log messages to a subscriber that may block, on a thread that ends when idle. Publishers wait for each
 * delivery before they send more.
 */
final class LogDelivery {

    private static final Logger LOG = LoggerFactory.getLogger(LogDelivery.class);
    private static final long IDLE_SECONDS = 1;

    private final Consumer<LogMessage> onMessage;
    private final Consumer<String> warnings;
    private final Consumer<List<String>> end;
    private final ThreadPoolExecutor executor;
    private final Set<CompletableFuture<Void>> outstanding = ConcurrentHashMap.newKeySet();

    /** @param onTerminated called once when delivery has ended */
    LogDelivery(
            Consumer<LogMessage> onMessage,
            Consumer<String> warnings,
            Consumer<List<String>> end,
            Consumer<LogDelivery> onTerminated) {
        this.onMessage = onMessage;
        this.warnings = warnings;
        this.end = end;
        executor =
                new ThreadPoolExecutor(
                        1,
                        1,
                        IDLE_SECONDS,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        Threads.factory("skep-log-delivery")) {
                    @Override
                    protected void terminated() {
                        onTerminated.accept(LogDelivery.this);
                    }
                };
        executor.allowCoreThreadTimeOut(true);
    }

    CompletionStage<Void> deliver(List<LogMessage> messages) {
        CompletableFuture<Void> delivered = new CompletableFuture<>();
        outstanding.add(delivered);
        try {
            executor.execute(() -> {
                try {
                    messages.forEach(onMessage);
                } catch (RuntimeException e) {
                    LOG.error("Log subscriber failed: {}", e.getMessage(), e);
                    reject(delivered);
                    return;
                }
                outstanding.remove(delivered);
                delivered.complete(null);
            });
        } catch (RejectedExecutionException e) {
            reject(delivered);
        }
        return delivered;
    }

    private void reject(CompletableFuture<Void> delivered) {
        outstanding.remove(delivered);
        delivered.completeExceptionally(
                SkepException.state(ErrorCodes.NOT_FOUND, "the log subscriber has disconnected", ""));
    }

    /** Returns whether the subscriber has messages left to consume. */
    boolean isBusy() {
        return !outstanding.isEmpty();
    }

    /** Delivers a warning immediately, ahead of queued messages. */
    void warn(String warning) {
        warnings.accept(warning);
    }

    /** Ends the subscription after the queued messages, and rejects new ones. */
    void end(List<String> warnings) {
        List<String> all = List.copyOf(warnings);
        try {
            executor.execute(() -> end.accept(all));
        } catch (RejectedExecutionException e) {
            return;
        }
        executor.shutdown();
    }

    /** Waits until the subscriber has consumed the queued messages, and aborts at the deadline. */
    void awaitEnd(long deadlineNanos) throws InterruptedException {
        if (!executor.awaitTermination(Math.max(0, deadlineNanos - System.nanoTime()), TimeUnit.NANOSECONDS)) {
            abort();
        }
    }

    /** Drops the queued messages, so that publishers do not wait for a subscriber that has disconnected. */
    void abort() {
        executor.shutdownNow();
        outstanding.forEach(this::reject);
    }
}
