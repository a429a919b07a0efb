package org.skep.raft.internal;

import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.skep.raft.core.Configuration;
import org.skep.raft.log.SnapshotDraft;
import org.skep.store.StateMachine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Cuts the log back, by snapshots of the state, which another thread writes while the log goes on. */
final class Snapshots {

    private static final Logger LOG = LoggerFactory.getLogger(Snapshots.class);

    /** The log is cut back once it has grown by so much, however few entries it has. */
    private static final long BYTES = 64L << 20;

    private final AppliedState state;
    private final DiskLog log;
    private final LongSupplier entries;
    private final Executor writer;
    /** Null if none is being written. */
    private Draft underWay;
    /** When one failed, the next must not follow at once: it costs as much. */
    private long next;
    /** What the last one left of the log, in bytes: entries that came meanwhile stay in one file with those before them. */
    private long left;

    private record Draft(SnapshotDraft file, Configuration group, CompletableFuture<Void> written) {}

    /** @param entries after how many of them */
    Snapshots(AppliedState state, DiskLog log, LongSupplier entries, Executor writer) {
        this.state = state;
        this.log = log;
        this.entries = entries;
        this.writer = writer;
    }

    boolean areDue() {
        return underWay == null
                && state.index() >= next
                && state.index() > log.snapshotIndex()
                && (state.index() - log.snapshotIndex() >= entries.getAsLong()
                        || log.bytes() >= left + BYTES
                        || log.hasOutdatedKey());
    }

    /**
     * Begins one, unless one is under way.
     *
     * @param written called by any thread when {@link #isWritten} may have changed
     */
    void begin(Configuration group, Runnable written) {
        if (underWay != null) {
            return;
        }
        CompletableFuture<Void> outcome;
        SnapshotDraft file = null;
        try {
            file = log.draft(state.index());
            outcome = write(file, state.content(group));
        } catch (IOException | RuntimeException e) {
            outcome = CompletableFuture.failedFuture(e);
        }
        underWay = new Draft(file, group, outcome);
        outcome.whenComplete((done, failure) -> written.run());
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

    /** Whether the one that was begun is to be finished now. */
    boolean isWritten() {
        return underWay != null && underWay.written().isDone();
    }

    /**
     * Drops the entries that it contains.
     *
     * @return whether it could be taken
     */
    boolean finish() {
        Draft draft = underWay;
        underWay = null;
        try {
            draft.written().join();
            log.compact(draft.file(), draft.group());
            left = log.bytes();
            LOG.info("Took a snapshot of the state and cut the log back to {} bytes", left);
            return true;
        } catch (IOException | RuntimeException e) {
            next = state.index() + entries.getAsLong() / 10;
            LOG.warn("Could not take a snapshot of the state; it will be tried again", e);
            return false;
        }
    }
}
