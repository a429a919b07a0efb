package org.skep.store.internal;

import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.skep.api.SkepException;
import org.skep.protocol.store.ChangeAction;
import org.skep.protocol.store.ObjectChange;
import org.skep.protocol.store.TransactionEntry;
import org.skep.protocol.store.TransactionHeader;
import org.skep.store.Change;
import org.skep.store.Proposer;

/**
 * The pipelined transactions of one leadership term. Each transaction runs on the speculative state that the earlier
 * transactions produced, whether or not they are committed. If a transaction fails, all later transactions are invalid
 * and the pipeline ends.
 *
 * <p>Guarded by the store's transaction lock, except for methods marked thread-safe.
 */
final class TransactionPipeline {

    /** A transaction that has been proposed to the Raft log. */
    static final class Proposal {
        private final long sequence;
        private final long predictedIndex;
        private final List<ObjectChange> changes;
        private final CompletableFuture<Void> done = new CompletableFuture<>();
        private volatile boolean applied;
        private volatile boolean predictionCorrect;
        /**
         * The uncommitted transaction that this transaction builds on, or null. Used by the apply thread until this
         * transaction is applied.
         */
        private Proposal predecessor;
        /** The tables after this transaction. Used by the apply thread until the transaction is applied. */
        private Tables tables;

        private Proposal(long sequence, PendingTransaction transaction, Proposal predecessor) {
            this.sequence = sequence;
            this.predictedIndex = transaction.index();
            this.changes = transaction.changes();
            this.tables = transaction.tables();
            this.predecessor = predecessor;
        }

        CompletableFuture<Void> done() {
            return done;
        }

        /** Returns whether this transaction and all preceding transactions got their predicted log indexes. */
        private boolean isPredictionCorrect(long index) {
            return index == predictedIndex && (predecessor == null || predecessor.predictionCorrect);
        }

        private void addChanges(Tables before, List<Change> list) {
            for (ObjectChange change : changes) {
                KindDescriptor<?> descriptor = KindDescriptors.of(change);
                Message object = descriptor.unwrap().apply(change);
                String objectId = descriptor.idOf(object);
                boolean deleted = change.getAction() == ChangeAction.CHANGE_ACTION_DELETE;
                list.add(new Change(
                        descriptor.kind(),
                        objectId,
                        before.find(descriptor.kind(), objectId),
                        deleted ? null : object));
            }
        }

        private void applied() {
            applied = true;
            predecessor = null;
            tables = null;
        }
    }

    private final String id = UUID.randomUUID().toString();
    private final Proposer proposer;
    private final long base;
    /** Proposals that are not yet known to be applied, in order. */
    private final Deque<Proposal> inFlight = new ArrayDeque<>();
    /**
     * The proposals whose result the proposer has not reported yet, by sequence number. Accessed without the
     * transaction lock.
     */
    private final Map<Long, Proposal> unconfirmed = new ConcurrentHashMap<>();

    private Tables speculativeTables;
    private long sequence;

    /** The actual or predicted log index of the latest transaction. */
    private long lastVersion;

    private volatile SkepException failureCause;

    TransactionPipeline(Proposer proposer, StoreState committed) {
        this.proposer = proposer;
        this.base = committed.base();
        this.speculativeTables = committed.tables();
    }

    /** Returns the failure that ended the pipeline, if any. Thread-safe. */
    Optional<SkepException> failureCause() {
        return Optional.ofNullable(failureCause);
    }

    /** Returns whether all proposals have completed. Thread-safe. */
    boolean isIdle() {
        return unconfirmed.isEmpty();
    }

    /** Replaces the predicted versions of objects that have been applied with their actual versions. */
    void syncWithCommitted(StoreState committed) {
        if (committed.proposer().equals(id)) {
            while (!inFlight.isEmpty() && inFlight.peekFirst().sequence <= committed.sequence()) {
                syncWithCommitted(inFlight.removeFirst(), committed.tables());
            }
        }
        if (inFlight.isEmpty()) {
            speculativeTables = committed.tables();
            lastVersion = committed.index();
        } else {
            lastVersion = Math.max(lastVersion, committed.index() + inFlight.size());
        }
    }

    private void syncWithCommitted(Proposal proposal, Tables committed) {
        if (proposal.predictionCorrect) {
            return; // the predicted versions were correct
        }
        for (ObjectChange change : proposal.changes) {
            KindDescriptor<?> descriptor = KindDescriptors.of(change);
            Message proposed = descriptor.unwrap().apply(change);
            String objectId = descriptor.idOf(proposed);
            Message applied = committed.find(descriptor.kind(), objectId);
            // Replace the object only if the speculative state still has the proposed instance. A different instance
            // comes from a later transaction and must be kept.
            if (applied != null && speculativeTables.find(descriptor.kind(), objectId) == proposed) {
                speculativeTables = speculativeTables.with(applied);
            }
        }
    }

    PendingTransaction begin(Timestamp time) {
        return new PendingTransaction(speculativeTables, lastVersion + 1, time);
    }

    /** Returns the most recent proposal in flight. */
    Optional<Proposal> last() {
        return Optional.ofNullable(inFlight.peekLast());
    }

    /** @throws SkepException if the log has no space for the transaction; the pipeline is then unchanged */
    Proposal add(PendingTransaction transaction, Timestamp time) {
        Proposal proposal = new Proposal(sequence + 1, transaction, inFlight.peekLast());
        TransactionEntry.Builder entry = TransactionEntry.newBuilder()
                .setProposer(id)
                .setSequence(proposal.sequence)
                .setTime(time)
                .addAllChanges(proposal.changes);
        if (proposal.sequence == 1) {
            entry.setBase(base);
        }
        byte[] encoded = entry.build().toByteArray();
        reserveSpace(proposal, encoded.length);
        sequence = proposal.sequence;
        lastVersion = transaction.index();
        speculativeTables = transaction.tables();
        inFlight.addLast(proposal);
        unconfirmed.put(sequence, proposal);
        proposer.propose(encoded).whenComplete((index, failure) -> confirm(proposal, failure));
        return proposal;
    }

    private void reserveSpace(Proposal proposal, int bytes) {
        try {
            proposer.reserve(bytes + LogReserve.bytesRequiredBy(proposal.changes));
        } catch (SkepException e) {
            List<Change> changes = new ArrayList<>();
            proposal.addChanges(speculativeTables, changes);
            if (!LogReserve.isAvailableTo(changes)) {
                throw e;
            }
            proposer.reserve(bytes);
        }
    }

    private void confirm(Proposal proposal, Throwable failure) {
        if (failure != null) {
            markFailed(WriteErrors.of(failure));
            fail(proposal, WriteErrors.of(failure));
        } else if (!proposal.applied) {
            // Raft committed the entry, but the store skipped the entry because the entry's transaction ran on a
            // different state.
            markFailed(WriteErrors.dropped());
            fail(proposal, WriteErrors.dropped());
        } else {
            unconfirmed.remove(proposal.sequence);
            proposal.done.complete(null);
        }
    }

    private void fail(Proposal proposal, SkepException failure) {
        unconfirmed.remove(proposal.sequence);
        proposal.done.completeExceptionally(failure);
    }

    /** Rejects further transactions. Thread-safe. */
    private void markFailed(SkepException cause) {
        if (failureCause == null) {
            failureCause = cause;
        }
    }

    /** Ends the pipeline. Proposals in flight may still be committed. */
    void end(SkepException cause) {
        markFailed(cause);
        speculativeTables = null;
        inFlight.clear();
    }

    /** Ends the pipeline and fails the proposals in flight. */
    void close(SkepException cause) {
        end(cause);
        List.copyOf(unconfirmed.values()).forEach(proposal -> fail(proposal, cause));
    }

    /**
     * Returns the state after an entry if its index was predicted correctly. The entry's objects then already exist
     * with the right versions and need not be parsed. Called by the apply thread before {@link #applied}.
     *
     * @param changes receives the entry's changes
     */
    Optional<StoreState> predictedState(StoreState before, long index, TransactionHeader entry, List<Change> changes) {
        return findProposal(entry)
                .filter(proposal -> proposal.isPredictionCorrect(index))
                .map(proposal -> {
                    proposal.predictionCorrect = true;
                    proposal.addChanges(before.tables(), changes);
                    return before.withTables(index, entry, proposal.tables);
                });
    }

    /** Records that an entry was applied. Called by the apply thread before the proposal is confirmed. */
    void applied(TransactionHeader entry) {
        findProposal(entry).ifPresent(Proposal::applied);
    }

    private Optional<Proposal> findProposal(TransactionHeader entry) {
        return entry.getProposer().equals(id)
                ? Optional.ofNullable(unconfirmed.get(entry.getSequence()))
                : Optional.empty();
    }
}
