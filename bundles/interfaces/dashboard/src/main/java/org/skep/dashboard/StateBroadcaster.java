package org.skep.dashboard;

import java.time.Duration;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.skep.control.Control;
import org.skep.control.Swarm;
import org.skep.dashboard.snapshot.ClusterSnapshot;

/**
 * Distributes cluster snapshots to all open dashboards. They share one poller, which runs only while there are
 * subscribers.
 */
@Component(service = StateBroadcaster.class)
public final class StateBroadcaster {

    private final Control control;
    private final Swarm swarm;
    private Optional<StatePoller> poller = Optional.empty();
    private int subscribers;
    private boolean deactivated;
    private ClusterSnapshot latest = ClusterSnapshot.EMPTY;

    @Activate
    public StateBroadcaster(@Reference Control control, @Reference Swarm swarm) {
        this.control = control;
        this.swarm = swarm;
    }

    /** Adds a subscriber until the returned subscription is closed. */
    synchronized Subscription subscribe() {
        if (subscribers++ == 0) {
            latest = ClusterSnapshot.EMPTY;
            poller = Optional.of(new StatePoller(control, swarm, this::publish));
        }
        return new Subscription();
    }

    private synchronized void publish(ClusterSnapshot snapshot) {
        latest = snapshot;
        notifyAll();
    }

    private synchronized void unsubscribe() {
        if (--subscribers == 0) {
            stopPoller();
        }
    }

    /** Ends all subscriptions, so that browsers reconnect to the next instance of this component. */
    @Deactivate
    synchronized void deactivate() {
        deactivated = true;
        notifyAll();
        stopPoller();
    }

    private synchronized void stopPoller() {
        poller.ifPresent(StatePoller::close);
        poller = Optional.empty();
    }

    /** The subscription of one browser tab. */
    final class Subscription implements AutoCloseable {

        /**
         * Waits for a snapshot newer than {@code previous}. Intermediate snapshots are skipped.
         *
         * @return the latest snapshot, which is {@code previous} if the timeout expires
         */
        ClusterSnapshot awaitNext(ClusterSnapshot previous, Duration timeout) throws InterruptedException {
            long deadline = System.nanoTime() + timeout.toNanos();
            synchronized (StateBroadcaster.this) {
                for (long remainingMillis = timeout.toMillis();
                        latest == previous && remainingMillis > 0 && !deactivated; ) {
                    StateBroadcaster.this.wait(remainingMillis);
                    remainingMillis = (deadline - System.nanoTime()) / 1_000_000;
                }
                if (deactivated) {
                    throw new InterruptedException("the state broadcaster was deactivated");
                }
                return latest;
            }
        }

        @Override
        public void close() {
            unsubscribe();
        }
    }
}
