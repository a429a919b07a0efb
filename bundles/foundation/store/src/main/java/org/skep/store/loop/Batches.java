package org.skep.store.loop;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import java.util.function.ToIntFunction;
import org.skep.store.Store;
import org.skep.store.Transaction;

/** Splits large updates into transactions that are small enough not to delay other writers. */
public final class Batches {

    /** The maximum number of changes per transaction. */
    public static final int CHANGES = 200;

    /** Each uncommitted transaction holds its log entry and its own version of the indexes in memory. */
    private static final int MAX_IN_FLIGHT = 32;

    private Batches() {}

    /**
     * Applies {@code action} to every item and waits until all changes are committed. The transactions are pipelined.
     * If one fails, the earlier ones stay committed.
     *
     * @param action makes at most one change
     */
    public static <T> void update(Store store, List<T> items, BiConsumer<Transaction, T> action)
            throws InterruptedException {
        update(store, items, item -> 1, action);
    }

    /**
     * Like {@link #update(Store, List, BiConsumer)}, for items with several changes each. An item's changes are always
     * in one transaction.
     *
     * @param changeCount the maximum number of changes that {@code action} makes for an item
     */
    public static <T> void update(
            Store store, List<T> items, ToIntFunction<T> changeCount, BiConsumer<Transaction, T> action)
            throws InterruptedException {
        List<CompletionStage<Void>> stages = new ArrayList<>();
        for (int from = 0; from < items.size(); ) {
            int end = from;
            int batchChanges = 0;
            do {
                batchChanges += changeCount.applyAsInt(items.get(end));
                end++;
            } while (end < items.size() && batchChanges + changeCount.applyAsInt(items.get(end)) <= CHANGES);
            if (stages.size() >= MAX_IN_FLIGHT) {
                await(stages.get(stages.size() - MAX_IN_FLIGHT).toCompletableFuture());
            }
            // A loop that was closed while it planned the items must not write them during a later leadership.
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            List<T> batch = items.subList(from, end);
            stages.add(store.updateAsync(tx -> {
                batch.forEach(item -> action.accept(tx, item));
                return null;
            }));
            from = end;
        }
        for (CompletionStage<Void> stage : stages) {
            await(stage.toCompletableFuture());
        }
    }

    private static void await(CompletableFuture<Void> future) throws InterruptedException {
        try {
            future.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException failure) {
                throw failure;
            }
            throw new IllegalStateException(e.getCause());
        }
    }
}
