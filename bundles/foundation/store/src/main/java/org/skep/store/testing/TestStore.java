package org.skep.store.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.skep.api.SkepException;
import org.skep.store.Changes;
import org.skep.store.Kind;
import org.skep.store.Proposer;
import org.skep.store.Store;
import org.skep.store.Transaction;
import org.skep.store.View;
import org.skep.store.internal.Persistence;
import org.skep.store.internal.ReplicatedStore;

/**
 * The real store on an in-memory log. Each entry is applied, and all watches are notified, before {@link #update}
 * returns. The store starts as the leader.
 *
 * <p>If a watch writes with {@link #updateAsync}, its entry is applied after the current one, also before the outer
 * call returns.
 */
public final class TestStore implements Store, AutoCloseable {

    private final ReplicatedStore store;
    private final Log log = new Log();

    public TestStore() {
        this(Clock.systemUTC());
    }

    /** @param clock the source of the objects' timestamps */
    public TestStore(Clock clock) {
        store = ReplicatedStore.create(Persistence.none(), clock);
        store.bind(log);
    }

    /** Writes fail with {@code NO_LEADER} from now on. */
    public void loseLeadership() {
        store.unbind(log);
    }

    /** Writes are possible again. */
    public void gainLeadership() {
        store.bind(log);
    }

    /** Makes writes fail with this exception; null restores them. */
    public void failWrites(SkepException failure) {
        log.fail(failure);
    }

    /** Returns the number of applied entries. */
    public long entries() {
        return store.appliedIndex();
    }

    /**
     * Waits until the committed state meets the condition.
     *
     * @return that state
     * @throws AssertionError on timeout
     */
    public View await(Predicate<View> condition, Duration timeout) throws InterruptedException {
        CountDownLatch reached = new CountDownLatch(1);
        View[] found = new View[1];
        try (Watch watch = store.watch(EnumSet.allOf(Kind.class), changes -> {
            if (reached.getCount() > 0 && condition.test(changes.view())) {
                found[0] = changes.view();
                reached.countDown();
            }
        })) {
            if (!reached.await(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new AssertionError("the store did not reach the expected state within " + timeout
                        + "; it is at entry " + store.view().index());
            }
            return found[0];
        }
    }

    /** Like {@link #await(Predicate, Duration)}, with a timeout of one minute. */
    public View await(Predicate<View> condition) throws InterruptedException {
        return await(condition, Duration.ofMinutes(1));
    }

    @Override
    public Fingerprint fingerprint() {
        return store.fingerprint();
    }

    @Override
    public View view() {
        return store.view();
    }

    /** Like {@link Store#update}, but treats an interrupt as an error, so that tests need not declare it. */
    @Override
    public <T> T update(Function<Transaction, T> decision) {
        try {
            return updateAsync(decision).toCompletableFuture().get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException refused) {
                throw refused;
            }
            throw new AssertionError(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }

    /** Runs a transaction whose result does not matter. */
    public void write(Consumer<Transaction> decision) {
        update(tx -> {
            decision.accept(tx);
            return null;
        });
    }

    @Override
    public <T> CompletionStage<T> updateAsync(Function<Transaction, T> decision) {
        return log.runAndApply(() -> store.updateAsync(decision));
    }

    @Override
    public Watch watch(Set<Kind> kinds, Consumer<Changes> listener) {
        return log.runAndApply(() -> store.watch(kinds, listener));
    }

    @Override
    public void close() {
        store.close();
    }

    /**
     * Applies proposals as soon as no transaction or watch is running, either on the proposing thread or on the thread
     * that is already applying.
     */
    private final class Log implements Proposer {

        private record Entry(byte[] bytes, CompletableFuture<Long> confirmed) {}

        private final Queue<Entry> entries = new ConcurrentLinkedQueue<>();
        private final AtomicBoolean busy = new AtomicBoolean();
        private volatile SkepException failure;
        private long index;

        void fail(SkepException cause) {
            failure = cause;
        }

        @Override
        public CompletionStage<Long> propose(byte[] bytes) {
            if (failure != null) {
                return CompletableFuture.failedStage(failure);
            }
            CompletableFuture<Long> confirmed = new CompletableFuture<>();
            entries.add(new Entry(bytes, confirmed));
            return confirmed;
        }

        /** Runs the work, then applies all proposals made meanwhile. */
        <T> T runAndApply(Supplier<T> work) {
            boolean mine = busy.compareAndSet(false, true);
            try {
                return work.get();
            } finally {
                if (mine) {
                    applyAll();
                    busy.set(false);
                }
                // Another thread may have proposed an entry while this thread was busy.
                while (!entries.isEmpty() && busy.compareAndSet(false, true)) {
                    applyAll();
                    busy.set(false);
                }
            }
        }

        private void applyAll() {
            for (Entry entry = entries.poll(); entry != null; entry = entries.poll()) {
                index++;
                try {
                    store.apply(index, entry.bytes());
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                entry.confirmed().complete(index);
            }
        }
    }
}
