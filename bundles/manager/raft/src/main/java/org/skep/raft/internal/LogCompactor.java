package org.skep.raft.internal;

import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.skep.raft.core.RaftConfiguration;
import org.skep.raft.log.SnapshotDraft;
import org.skep.store.StateMachine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compacts the log with snapshots. A separate thread writes each snapshot while the log keeps growing. */
final class LogCompactor {

    private static final Logger LOG = LoggerFactory.getLogger(LogCompactor.class);

    /**
     * The log is compacted after it has grown by this much or by twice the size of the last snapshot, whichever is more,
     * regardless of the number of entries. The cost of snapshots for each entry then does not grow with the state.
     */
    private static final long MIN_LOG_GROWTH_BYTES = 64L << 20;

    private final AppliedState state;
    private final DiskRaftStorage log;
    private final LongSupplier snapshotInterval;
    private final Executor writer;
    /** The snapshot that is being written, or null. */
    private PendingSnapshot inProgress;
    /** The applied index before which a failed snapshot is not retried, because snapshots are expensive. */
    private long retryAtIndex;
    /**
     * The log's size after the last compaction. The size can be large, because entries that were added during the
     * snapshot keep their whole segment on disk.
     */
    private long bytesAfterCompaction;

    private long snapshotBytes;

    private record PendingSnapshot(
            SnapshotDraft file, RaftConfiguration configuration, CompletableFuture<Void> written) {}

    /** @param snapshotInterval the number of entries between snapshots */
    LogCompactor(AppliedState state, DiskRaftStorage log, LongSupplier snapshotInterval, Executor writer) {
        this.state = state;
        this.log = log;
        this.snapshotInterval = snapshotInterval;
        this.writer = writer;
    }

    boolean isDue() {
        return inProgress == null
                && state.index() >= retryAtIndex
                && state.index() > log.snapshotIndex()
                && (state.index() - log.snapshotIndex() >= snapshotInterval.getAsLong()
                        || log.bytes() >= bytesAfterCompaction + Math.max(MIN_LOG_GROWTH_BYTES, 2 * snapshotBytes)
                        || log.hasOutdatedKey());
    }

    /**
     * Starts a snapshot, unless one is in progress.
     *
     * @param onWritten called on any thread when {@link #isWritten} may have changed
     */
    void begin(RaftConfiguration configuration, Runnable onWritten) {
        if (inProgress != null) {
            return;
        }
        CompletableFuture<Void> outcome;
        SnapshotDraft file = null;
        try {
            file = log.draft(state.index());
            outcome = write(file, state.takeSnapshot(configuration));
        } catch (IOException | RuntimeException e) {
            outcome = CompletableFuture.failedFuture(e);
        }
        inProgress = new PendingSnapshot(file, configuration, outcome);
        outcome.whenComplete((done, failure) -> onWritten.run());
    }

    private CompletableFuture<Void> write(SnapshotDraft file, StateMachine.Snapshot content) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        try (OutputStream out = file.open()) {
                            content.writeTo(out);
                        }
                        file.complete();
                    } catch (IOException | RuntimeException e) {
                        discard(file, e);
                        throw new CompletionException(e);
                    }
                },
                writer);
    }

    private static void discard(SnapshotDraft file, Exception failure) {
        try {
            file.discard();
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
    }

    /** Returns whether the snapshot in progress is ready for {@link #finish}. */
    boolean isWritten() {
        return inProgress != null && inProgress.written().isDone();
    }

    /**
     * Drops the entries that the snapshot covers.
     *
     * @return whether the snapshot succeeded
     */
    boolean finish() {
        PendingSnapshot draft = inProgress;
        inProgress = null;
        try {
            draft.written().join();
            snapshotBytes = draft.file().bytes();
            log.compact(draft.file(), draft.configuration());
            bytesAfterCompaction = log.bytes();
            LOG.info("Took a snapshot and compacted the Raft log to {} bytes", bytesAfterCompaction);
            return true;
        } catch (IOException | RuntimeException e) {
            retryAtIndex = state.index() + snapshotInterval.getAsLong() / 10;
            LOG.warn("Cannot take a snapshot; will retry", e);
            return false;
        }
    }
}
