package org.skep.dashboard;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.skep.api.SkepException;
import org.skep.api.util.Threads;
import org.skep.control.Control;
import org.skep.control.Events.Event;
import org.skep.control.SwarmLifecycle;
import org.skep.control.access.Principal;
import org.skep.overview.snapshot.ClusterSnapshot;
import org.skep.overview.snapshot.EventView;
import org.skep.overview.snapshot.SnapshotBuilder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes a cluster snapshot after each cluster event, at a limited rate, and periodically if there are no events. */
final class StatePoller {

    private static final Logger LOG = LoggerFactory.getLogger(StatePoller.class);

    /** The minimum time between two snapshots. */
    private static final Duration MIN_INTERVAL = Duration.ofMillis(500);

    /**
     * The maximum time between two snapshots. Polling is needed because some state depends on the current time or
     * changes without an event, such as the reason that a task is pending.
     */
    private static final Duration MAX_INTERVAL = Duration.ofSeconds(5);

    private static final int MAX_EVENTS = 300;

    private final Control control;
    private final SwarmLifecycle swarm;
    private final Consumer<ClusterSnapshot> publish;
    private final Thread pollThread;
    private final Thread eventThread;
    private final TreeMap<Long, Event> events = new TreeMap<>();
    private long lastEventNumber;
    private boolean changed;

    /** @param user the user for whom the poller reads */
    StatePoller(Control control, SwarmLifecycle swarm, Principal user, Consumer<ClusterSnapshot> publish) {
        this.control = control;
        this.swarm = swarm;
        this.publish = publish;
        pollThread = newThread("skep-dashboard-poller", user, this::poll);
        eventThread = newThread("skep-dashboard-events", user, this::followEvents);
        pollThread.start();
        eventThread.start();
    }

    private static Thread newThread(String name, Principal user, InterruptibleTask task) {
        Thread thread = Threads.create(name, () -> {
            try {
                user.<Void, RuntimeException>run(() -> {
                    task.run();
                    return null;
                });

            } catch (InterruptedException e) {
                LOG.trace("Thread {} stopped", name);
            }
        });
        return thread;
    }

    /** A loop that runs until its thread is interrupted. */
    private interface InterruptibleTask {
        void run() throws InterruptedException;
    }

    private void poll() throws InterruptedException {
        SnapshotBuilder builder = new SnapshotBuilder(control, swarm);
        ClusterSnapshot snapshot = ClusterSnapshot.EMPTY;
        while (true) {
            try {
                snapshot = builder.build(snapshot, this::publish);
                publish(snapshot);
            } catch (RuntimeException e) {
                LOG.error("Cannot read the cluster state for the dashboard", e);
            }
            Thread.sleep(MIN_INTERVAL.toMillis());
            awaitChange();
        }
    }

    /** Publishes a snapshot unless the thread was interrupted, in which case the snapshot may be incomplete. */
    private void publish(ClusterSnapshot snapshot) {
        if (!Thread.currentThread().isInterrupted()) {
            publish.accept(snapshot.with("events", EventView.of(recentEvents())));
        }
    }

    private synchronized Map<Long, Event> recentEvents() {
        return new TreeMap<>(events);
    }

    private synchronized void awaitChange() throws InterruptedException {
        if (!changed) {
            wait(MAX_INTERVAL.toMillis());
        }
        changed = false;
    }

    private void followEvents() throws InterruptedException {
        while (true) {
            try {
                control.events().follow(Optional.of(Instant.EPOCH), Optional.empty(), this::onEvent);
            } catch (SkepException e) {
                LOG.debug("Cannot follow events for the dashboard: {}", e.line());
            }
            // Clear the events to avoid duplicates, because the next subscription replays the retained events.
            clearEvents();
            Thread.sleep(MAX_INTERVAL.toMillis());
        }
    }

    private synchronized void onEvent(Event event) {
        events.put(++lastEventNumber, event);
        if (events.size() > MAX_EVENTS) {
            events.pollFirstEntry();
        }
        changed = true;
        notifyAll();
    }

    private synchronized void clearEvents() {
        events.clear();
    }

    void close() {
        pollThread.interrupt();
        eventThread.interrupt();
    }
}
