package org.skep.store.loop;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.skep.api.SkepException;
import org.skep.api.util.Backoff;
import org.skep.store.Change;
import org.skep.store.Changes;
import org.skep.store.Kind;
import org.skep.store.Store;
import org.skep.store.View;
import org.skep.store.loop.Loop.Timer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the store's changes to a reconciler. If the reconciler fails, for example because the disk is full, it is
 * resynchronized after a backoff.
 */
public final class StoreLoop implements Timers, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(StoreLoop.class);
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(250), Duration.ofSeconds(5));

    /** The changes that may be queued in addition to one for every four tasks. */
    private static final int MAX_EXTRA_CHANGES = 10_000;

    private final Loop loop;
    private final Store store;
    private final Reconciler reconciler;
    private final Store.Watch watch;

    private final Object lock = new Object();
    private List<Change> queued = new ArrayList<>();
    private View view;
    private boolean scheduled;
    private boolean changesDropped;

    private boolean needsResync = true;
    private boolean awaitingRetry;

    /** Incremented by each resynchronization, which invalidates the timers that were set before it. */
    private int generation;

    private Duration backoff = BACKOFF.first();

    public StoreLoop(Loop loop, Store store, Set<Kind> kinds, Reconciler reconciler) {
        this.loop = loop;
        this.store = store;
        this.reconciler = reconciler;
        reconciler.attach(this);
        this.watch = store.watch(kinds, this::enqueue);
    }

    private void enqueue(Changes changes) {
        synchronized (lock) {
            queued.addAll(changes.changes());
            view = changes.view();
            // Queued changes keep old versions of objects in memory. This far behind, resynchronizing is also faster.
            if (changesDropped || queued.size() > view.tasks().size() / 4 + MAX_EXTRA_CHANGES) {
                changesDropped = true;
                queued = new ArrayList<>();
            }
            if (scheduled) {
                return;
            }
            scheduled = true;
        }
        loop.executeSoon(this::drain);
    }

    private void drain() {
        List<Change> changes;
        View latest;
        synchronized (lock) {
            changes = queued;
            latest = view;
            // If the watched kinds rarely change, the view would keep an old version of all tables in memory.
            view = null;
            queued = new ArrayList<>();
            scheduled = false;
            needsResync |= changesDropped;
            changesDropped = false;
        }
        if (awaitingRetry) {
            return;
        }
        runOrRetry(() -> {
            if (needsResync) {
                resync(latest);
                needsResync = false;
            } else if (!changes.isEmpty()) {
                reconciler.changed(latest, changes);
            }
        });
    }

    private void restart() {
        awaitingRetry = false;
        runOrRetry(() -> resync(store.view()));
    }

    private void resync(View state) throws InterruptedException {
        generation++;
        reconciler.resync(state);
    }

    private void runOrRetry(Step step) {
        try {
            step.run();
            backoff = BACKOFF.first();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (SkepException e) {
            LOG.warn("{}: {}", reconciler, e.line());
            scheduleRetry();
        } catch (RuntimeException | Error e) {
            // Catch errors too: a class missing from a plug-in would otherwise stop the loop silently.
            LOG.error("{}: {}", reconciler, e.getMessage(), e);
            scheduleRetry();
        }
    }

    private void scheduleRetry() {
        needsResync = false;
        awaitingRetry = true;
        loop.after(backoff, this::restart);
        backoff = BACKOFF.next(backoff);
    }

    @Override
    public Instant now() {
        return loop.now();
    }

    @Override
    public Timer after(Duration delay, Step step) {
        int scheduledGeneration = generation;
        return loop.after(delay, () -> {
            if (scheduledGeneration == generation && !awaitingRetry) {
                runOrRetry(step);
            }
        });
    }

    /** Stops watching the store. The loop stays open. */
    @Override
    public void close() {
        watch.close();
    }
}
