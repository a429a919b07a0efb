package org.skep.store.internal;

import com.google.protobuf.Timestamp;
import java.io.IOException;
import java.io.InputStream;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.osgi.service.component.ComponentContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.skep.api.SkepException;
import org.skep.api.node.NodeConfig;
import org.skep.daemon.StateCipher;
import org.skep.protocol.Times;
import org.skep.protocol.store.TransactionEntry;
import org.skep.protocol.store.TransactionHeader;
import org.skep.store.Change;
import org.skep.store.Changes;
import org.skep.store.Kind;
import org.skep.store.Proposer;
import org.skep.store.StateMachine;
import org.skep.store.Store;
import org.skep.store.StoredLog;
import org.skep.store.Transaction;
import org.skep.store.View;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Raft-replicated store of a manager.
 *
 * <p>One lock serializes transactions. Another guards applying entries and notifying watches. The two are never held
 * together for long, so a transaction can run while earlier entries are applied.
 */
// The reference is dynamic, so that the store outlasts an update of the bundle raft.
@Component(
        reference =
                @Reference(
                        name = "log",
                        service = StoredLog.class,
                        cardinality = ReferenceCardinality.OPTIONAL,
                        policy = ReferencePolicy.DYNAMIC))
@SatisfyingConditionTarget("(osgi.condition.id=skep.manager)")
public final class ReplicatedStore implements Store, StateMachine {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicatedStore.class);
    /**
     * How long changes are batched before they are written to the database file. An object that changes several times
     * within this delay is written once. After a crash, the entries of this period are replayed from the log.
     */
    private static final Duration WRITE_DELAY = Duration.ofSeconds(10);

    /**
     * Combines the dependencies into one constructor parameter. With two parameters, Declarative Services could mistake
     * the private constructor for the activation constructor.
     */
    private record Dependencies(Persistence persistence, Optional<StoredLog> log, Clock clock) {}

    private final Clock clock;
    private final Persistence persistence;

    private final ReentrantLock transactionLock = new ReentrantLock();
    private boolean inTransaction;
    private Proposer proposer;
    private volatile TransactionPipeline pipeline;

    private final ReentrantLock applyLock = new ReentrantLock();
    private final List<Watcher> watchers = new CopyOnWriteArrayList<>();
    private volatile StoreState committed;

    @Activate
    public ReplicatedStore(@Reference NodeConfig config, @Reference StateCipher cipher, ComponentContext context) {
        this(new Dependencies(
                new DelayedPersistence(config.stateDir().resolve("store.db"), WRITE_DELAY, cipher),
                Optional.ofNullable(context.locateService("log")),
                Clock.systemUTC()));
    }

    private ReplicatedStore(Dependencies dependencies) {
        this.persistence = dependencies.persistence();
        this.clock = dependencies.clock();
        this.committed = dependencies.log().flatMap(this::loadNewerSnapshot).orElseGet(persistence::load);
    }

    /** Raft would replace an older state with its snapshot anyway, so a large state would be loaded twice. */
    private Optional<StoreState> loadNewerSnapshot(StoredLog log) {
        try {
            Optional<StoredLog.Snapshot> newer = log.snapshotAfter(persistence.index());
            if (newer.isEmpty()) {
                return Optional.empty();
            }
            StoreState state =
                    Snapshots.read(newer.get().state()).skip(newer.get().index());
            persistence.replaced(state);
            return Optional.of(state);
        } catch (IOException | RuntimeException e) {
            // Raft reports a damaged snapshot when it starts.
            LOG.debug("Cannot read the Raft snapshot", e);
            return Optional.empty();
        }
    }

    /** Creates a store with the given persistence and clock. */
    public static ReplicatedStore create(Persistence persistence, Clock clock) {
        return new ReplicatedStore(new Dependencies(persistence, Optional.empty(), clock));
    }

    /** Creates a store that starts from the log's snapshot if the persisted state is older. */
    public static ReplicatedStore create(Persistence persistence, StoredLog log, Clock clock) {
        return new ReplicatedStore(new Dependencies(persistence, Optional.of(log), clock));
    }

    @Deactivate
    public void close() {
        bind(null);
        watchers.clear();
        persistence.close();
    }

    /** Enables writes. The proposer is bound when this manager becomes the leader. */
    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    public void bind(Proposer newProposer) {
        transactionLock.lock();
        try {
            closePipeline();
            proposer = newProposer;
        } finally {
            transactionLock.unlock();
        }
    }

    /** Rejects further writes. Raft determines the outcome of writes in flight. */
    public void unbind(Proposer oldProposer) {
        transactionLock.lock();
        try {
            if (proposer == oldProposer) {
                if (pipeline != null) {
                    pipeline.end(WriteErrors.leadershipLost());
                }
                proposer = null;
            }
        } finally {
            transactionLock.unlock();
        }
    }

    private void closePipeline() {
        TransactionPipeline ended = pipeline;
        if (ended != null) {
            // Close the pipeline before clearing the field: an entry that is applied in between must find the pipeline,
            // or the entry's write would be reported as dropped.
            ended.close(WriteErrors.leadershipLost());
            pipeline = null;
        }
    }

    @Override
    public View view() {
        return committed;
    }

    @Override
    public Fingerprint fingerprint() {
        return Fingerprints.of(committed);
    }

    @Override
    public <T> T update(Function<Transaction, T> action) throws InterruptedException {
        if (applyLock.isHeldByCurrentThread()) {
            throw new IllegalStateException(
                    "a watch callback must not make a blocking store update: it would deadlock");
        }
        try {
            return updateAsync(action).toCompletableFuture().get();
        } catch (ExecutionException e) {
            throw toUnchecked(e.getCause());
        }
    }

    /** Returns the cause as an unchecked exception, or throws the cause if it is an {@link Error}. */
    private static RuntimeException toUnchecked(Throwable cause) {
        if (cause instanceof Error error) {
            throw error;
        }
        return cause instanceof RuntimeException runtime ? runtime : new IllegalStateException(cause);
    }

    @Override
    public <T> CompletionStage<T> updateAsync(Function<Transaction, T> action) {
        transactionLock.lock();
        try {
            if (inTransaction) {
                throw new IllegalStateException("transactions cannot be nested");
            }
            return runTransaction(openPipeline(), action);
        } catch (SkepException e) {
            return CompletableFuture.failedStage(e);
        } finally {
            transactionLock.unlock();
        }
    }

    private TransactionPipeline openPipeline() {
        if (proposer == null) {
            throw WriteErrors.noLeader();
        }
        if (pipeline != null && pipeline.failureCause().isPresent()) {
            // Proposals in flight may still be committed, so no transaction can run until their outcome is known.
            if (!pipeline.isIdle()) {
                throw WriteErrors.ofPredecessor(pipeline.failureCause().get());
            }
            pipeline = null;
        }
        if (pipeline == null) {
            pipeline = new TransactionPipeline(proposer, committed);
        }
        return pipeline;
    }

    private <T> CompletionStage<T> runTransaction(TransactionPipeline activePipeline, Function<Transaction, T> action) {
        activePipeline.syncWithCommitted(committed);
        Timestamp time = now();
        PendingTransaction transaction = activePipeline.begin(time);
        CompletableFuture<Void> predecessorDone = activePipeline
                .last()
                .map(last -> last.done().exceptionally(failure -> {
                    throw WriteErrors.ofPredecessor(failure);
                }))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
        T result;
        inTransaction = true;
        try {
            result = action.apply(transaction);
        } catch (RuntimeException | Error e) {
            // The exception may be caused by an earlier transaction that is not committed yet, so report it only after
            // the earlier transaction has been committed.
            return predecessorDone.thenCompose(done -> CompletableFuture.failedStage(e));
        } finally {
            inTransaction = false;
        }
        CompletableFuture<Void> done = transaction.changes().isEmpty()
                ? predecessorDone
                : activePipeline.add(transaction, time).done();
        return unwrapped(done, result);
    }

    /** Returns a stage that fails with the original exception instead of a {@code CompletionException}. */
    private static <T> CompletionStage<T> unwrapped(CompletableFuture<Void> done, T result) {
        CompletableFuture<T> outcome = new CompletableFuture<>();
        done.whenComplete((nothing, failure) -> {
            if (failure == null) {
                outcome.complete(result);
            } else {
                outcome.completeExceptionally(WriteErrors.of(failure));
            }
        });
        return outcome;
    }

    private Timestamp now() {
        return Times.timestamp(clock.instant());
    }

    @Override
    public long appliedIndex() {
        return committed.index();
    }

    @Override
    public void apply(long index, byte[] bytes) throws IOException {
        applyLock.lock();
        try {
            StoreState before = committed;
            if (index <= before.index()) {
                return;
            }
            TransactionHeader header = StoreState.header(bytes);
            if (before.accepts(header)) {
                List<Change> changes = new ArrayList<>();
                StoreState after = applyEntry(before, index, header, bytes, changes);
                persistence.changed(after, changes);
                committed = after;
                TransactionPipeline current = pipeline;
                if (current != null) {
                    current.applied(header);
                }
                publish(after, changes);
            } else {
                StoreState after = before.skip(index);
                persistence.changed(after, List.of());
                committed = after;
            }
        } finally {
            applyLock.unlock();
        }
    }

    /** Returns the state after an accepted entry, reusing the predicted state if this manager proposed it. */
    private StoreState applyEntry(
            StoreState before, long index, TransactionHeader header, byte[] bytes, List<Change> changes)
            throws IOException {
        TransactionPipeline current = pipeline;
        Optional<StoreState> predicted =
                current == null ? Optional.empty() : current.predictedState(before, index, header, changes);
        return predicted.isPresent()
                ? predicted.get()
                : before.apply(index, TransactionEntry.parseFrom(bytes), changes);
    }

    @Override
    public Snapshot snapshot() {
        StoreState state = committed;
        return out -> Snapshots.write(state, out);
    }

    @Override
    public void readSnapshot(InputStream in) throws IOException {
        StoreState after = Snapshots.read(in);
        applyLock.lock();
        try {
            StoreState before = committed;
            persistence.replaced(after);
            committed = after;
            publish(after, before.changesTo(after));
        } finally {
            applyLock.unlock();
        }
    }

    @Override
    public Watch watch(Set<Kind> kinds, Consumer<Changes> listener) {
        Watcher watcher = new Watcher(Set.copyOf(kinds), listener);
        applyLock.lock();
        try {
            watcher.start(committed);
            watchers.add(watcher);
        } finally {
            applyLock.unlock();
        }
        return () -> watchers.remove(watcher);
    }

    private void publish(StoreState state, List<Change> changes) {
        for (Watcher watcher : watchers) {
            watcher.publish(state, changes);
        }
    }

    /** An active watch. */
    private record Watcher(Set<Kind> kinds, Consumer<Changes> listener) {

        void start(StoreState state) {
            listener.accept(new Changes(state, List.of()));
        }

        void publish(StoreState state, List<Change> changes) {
            List<Change> matching = new ArrayList<>(changes.size());
            for (Change change : changes) {
                if (kinds.contains(change.kind())) {
                    matching.add(change);
                }
            }
            if (matching.isEmpty()) {
                return;
            }
            try {
                listener.accept(new Changes(state, matching));
            } catch (RuntimeException | Error e) {
                // Only log the failure: the entry has been applied, and an exception would make Raft treat the entry as
                // not applied.
                LOG.error("A watch failed on the changes of entry {}", state.index(), e);
            }
        }
    }
}
