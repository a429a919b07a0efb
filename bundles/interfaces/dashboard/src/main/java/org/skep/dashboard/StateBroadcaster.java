package org.skep.dashboard;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.command.Role;
import org.skep.api.command.StackScope;
import org.skep.control.Control;
import org.skep.control.SwarmLifecycle;
import org.skep.control.access.Principal;
import org.skep.overview.snapshot.ClusterSnapshot;

/**
 * Distributes cluster snapshots to all open dashboards. They share one poller, which runs only while there are
 * subscribers. A user who is limited to stacks has a separate poller, which reads the swarm as that user.
 */
@Component(service = StateBroadcaster.class)
public final class StateBroadcaster {

    private final Control control;
    private final SwarmLifecycle swarm;
    private final Map<Audience, Feed> feeds = new HashMap<>();
    private boolean deactivated;

    /** @param user empty for all users who are not limited */
    private record Audience(Optional<String> user, StackScope scope) {}

    private static final class Feed {
        private StatePoller poller;
        private int subscribers;
        private ClusterSnapshot latest = ClusterSnapshot.EMPTY;
    }

    @Activate
    public StateBroadcaster(@Reference Control control, @Reference SwarmLifecycle swarm) {
        this.control = control;
        this.swarm = swarm;
    }

    /** Adds a subscriber until the returned subscription is closed. */
    synchronized Subscription subscribe(String user, StackScope scope) {
        Audience audience = new Audience(Optional.of(user).filter(name -> scope.isLimited()), scope);
        Feed feed = feeds.computeIfAbsent(audience, key -> new Feed());
        if (feed.subscribers++ == 0) {
            feed.poller = new StatePoller(
                    control,
                    swarm,
                    audience.user()
                            .map(name -> new Principal(name, () -> Role.VIEWER))
                            .orElse(Principal.DAEMON),
                    snapshot -> publish(feed, snapshot));
        }
        return new Subscription(audience, feed);
    }

    private synchronized void publish(Feed feed, ClusterSnapshot snapshot) {
        feed.latest = snapshot;
        notifyAll();
    }

    private synchronized void unsubscribe(Audience audience, Feed feed) {
        if (--feed.subscribers == 0) {
            feed.poller.close();
            feeds.remove(audience);
        }
    }

    /** Ends all subscriptions, so that browsers reconnect to the next instance of this component. */
    @Deactivate
    synchronized void deactivate() {
        deactivated = true;
        notifyAll();
        feeds.values().forEach(feed -> feed.poller.close());
    }

    /** The subscription of one browser tab. */
    final class Subscription implements AutoCloseable {

        private final Audience audience;
        private final Feed feed;

        private Subscription(Audience audience, Feed feed) {
            this.audience = audience;
            this.feed = feed;
        }

        /**
         * Waits for a snapshot newer than {@code previous}. Intermediate snapshots are skipped.
         *
         * @return the latest snapshot, which is {@code previous} if the timeout expires
         */
        ClusterSnapshot awaitNext(ClusterSnapshot previous, Duration timeout) throws InterruptedException {
            long deadline = System.nanoTime() + timeout.toNanos();
            synchronized (StateBroadcaster.this) {
                for (long remainingMillis = timeout.toMillis();
                        feed.latest == previous && remainingMillis > 0 && !deactivated; ) {
                    StateBroadcaster.this.wait(remainingMillis);
                    remainingMillis = (deadline - System.nanoTime()) / 1_000_000;
                }
                if (deactivated) {
                    throw new InterruptedException("the state broadcaster was deactivated");
                }
                return feed.latest;
            }
        }

        @Override
        public void close() {
            unsubscribe(audience, feed);
        }
    }
}
