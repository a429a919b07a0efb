package org.skep.store.internal;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.skep.api.util.Threads;
import org.skep.daemon.StateCipher;
import org.skep.store.Change;
import org.skep.store.internal.MapDbFile.Key;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the applied state to a {@link MapDbFile} in batches and with a delay, which is safe because the changes are
 * already in the Raft log.
 */
public final class DelayedPersistence implements Persistence {

    private static final Logger LOG = LoggerFactory.getLogger(DelayedPersistence.class);

    /**
     * The sum of this timeout and {@link #COMMIT_TIMEOUT} must be shorter than the time that the framework allows
     * bundles to stop.
     */
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(3);
    /** After a slow write, the next write waits this many times as long, so that a large state leaves CPU time free. */
    private static final int PAUSE_PER_WRITE_TIME = 4;

    private final MapDbFile file;
    private final Duration delay;
    private final Duration writeTimeout;
    private final ScheduledExecutorService writer = Threads.scheduler("skep-store");

    /** Guards the following fields, which describe the next write. */
    private final Object lock = new Object();

    private Set<Key> dirtyKeys = new HashSet<>();
    private boolean rewriteAll;
    private StoreState latest;
    private boolean scheduled;

    /** The earliest {@link System#nanoTime} for the next delayed write. */
    private long nextWriteNanos = System.nanoTime();

    /**
     * @param file the database file; other files whose names start with its name also belong to the database
     * @param delay how long changes are batched
     * @param cipher encrypts the stored objects
     */
    public DelayedPersistence(Path file, Duration delay, StateCipher cipher) {
        this(file, delay, cipher, WRITE_TIMEOUT);
    }

    /**
     * @param writeTimeout how long {@link #close} waits for the last write; after that, it waits only for a commit that
     *     has started
     */
    public DelayedPersistence(Path file, Duration delay, StateCipher cipher, Duration writeTimeout) {
        this.file = new MapDbFile(file, cipher);
        this.delay = delay;

        this.writeTimeout = writeTimeout;
    }

    @Override
    public StoreState load() {
        return file.load();
    }

    @Override
    public long index() {
        return file.index();
    }

    @Override
    public void changed(StoreState state, Collection<Change> changes) {
        synchronized (lock) {
            for (Change change : changes) {
                dirtyKeys.add(new Key(change.kind(), change.id()));
            }
            latest = state;
            schedule(delay);
        }
    }

    @Override
    public void replaced(StoreState state) {
        synchronized (lock) {
            rewriteAll = true;
            dirtyKeys = new HashSet<>();
            latest = state;
            schedule(delay);
        }
    }

    private void schedule(Duration after) {
        if (!scheduled && !writer.isShutdown()) {
            scheduled = true;
            writer.schedule(this::flushAfterPause, after.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private void flushAfterPause() {
        long begin = System.nanoTime();
        if (nextWriteNanos - begin > 0) {
            writer.schedule(this::flushAfterPause, nextWriteNanos - begin, TimeUnit.NANOSECONDS);
            return;
        }
        flush();
        long end = System.nanoTime();
        nextWriteNanos = end + PAUSE_PER_WRITE_TIME * (end - begin);
    }

    private void flush() {
        Set<Key> keys;
        boolean mustRewrite;
        StoreState state;
        synchronized (lock) {
            keys = dirtyKeys;
            mustRewrite = rewriteAll;
            state = latest;
            dirtyKeys = new HashSet<>();
            rewriteAll = false;
            scheduled = false;
        }
        if (!file.write(state, keys, mustRewrite)) {
            synchronized (lock) {
                rewriteAll = true;
                schedule(delay.multipliedBy(5));
            }
        }
    }

    @Override
    public void close() {
        boolean hasPendingWrite;
        synchronized (lock) {
            hasPendingWrite = scheduled;
            scheduled = true;
        }
        writer.execute(() -> {
            try {
                if (hasPendingWrite) {
                    flush();
                }
                file.close();
            } finally {
                writer.shutdownNow();
            }
        });
        if (!awaitWriter(writeTimeout)) {
            file.cancel();
            if (!awaitWriter(COMMIT_TIMEOUT)) {
                LOG.warn("Timed out closing {}; the Raft log has the missing changes", file);
            }
        }
    }

    /** Waits for the writer even if interrupted, because the caller may delete the file next. */
    private boolean awaitWriter(Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return writer.awaitTermination(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
