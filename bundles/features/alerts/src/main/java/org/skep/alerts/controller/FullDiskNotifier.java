package org.skep.alerts.controller;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.skep.alerts.channel.Channels;
import org.skep.alerts.state.Alert;
import org.skep.alerts.state.Notifier;
import org.skep.alerts.state.Silence;
import org.skep.api.SkepException;
import org.skep.api.alert.Condition;
import org.skep.api.alert.Delivery;
import org.skep.api.alert.Notification;
import org.skep.api.alert.Severity;
import org.skep.api.node.NodeConfig;
import org.skep.api.swarm.RestoreMode;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.api.util.Threads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the alert about this manager's full disk. Other alerts need a leader that can store them, so this alert is sent
 * directly, and its progress is only in memory.
 */
@Component(
        immediate = true,
        service = {})
public final class FullDiskNotifier {

    private static final Logger LOG = LoggerFactory.getLogger(FullDiskNotifier.class);
    private static final long MIN_FREE_BYTES = 1 << 20;
    private static final long INTERVAL_SECONDS = 10;

    private final Swarm swarm;
    private final Channels channels;
    private final NodeConfig config;
    private final ScheduledExecutorService thread = Threads.scheduler("skep-alerts-disk");

    /** The IDs of the notifiers that have received the alert. */
    private final Set<String> notified = new HashSet<>();

    @Activate
    public FullDiskNotifier(@Reference Swarm swarm, @Reference Channels channels, @Reference NodeConfig config) {
        this.swarm = swarm;
        this.channels = channels;
        this.config = config;
    }

    @Activate
    void start() {
        thread.scheduleWithFixedDelay(this::check, INTERVAL_SECONDS, INTERVAL_SECONDS, TimeUnit.SECONDS);
    }

    @Deactivate
    void stop() {
        thread.shutdownNow();
    }

    private void check() {
        try {
            report(config.hostname(), Files.getFileStore(config.stateDir()).getUsableSpace() < MIN_FREE_BYTES);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException | SkepException e) {
            // A worker has no notifiers.
            LOG.debug("Cannot check or report the free space", e);
        }
    }

    /** A message that fails is sent again by the next call. */
    void report(String manager, boolean full) throws InterruptedException {
        if (!full && notified.isEmpty()) {
            return;
        }
        SwarmView view = swarm.localView();
        Instant now = swarm.now();
        Condition condition = new Condition(
                "manager-disk-full",
                manager,
                Optional.empty(),
                Severity.CRITICAL,
                "The disk of manager " + manager
                        + " is full, so the swarm may be unable to store changes and to send other alerts",
                Duration.ZERO);
        boolean silenced = view.restoreMode() == RestoreMode.REHEARSAL
                || Silence.active(view, now).stream().anyMatch(silence -> silence.matches(Alert.nameOf(condition)));
        for (Notifier notifier : Notifier.all(view)) {
            boolean isDue = notified.contains(notifier.id())
                    ? !full
                    : full && !silenced && notifier.stack().isEmpty();
            if (isDue
                    && notifier.enabled()
                    && !(channels.send(notifier, new Notification("msg_" + UUID.randomUUID(), now, !full, condition))
                            instanceof Delivery.Failed)) {
                if (full) {
                    notified.add(notifier.id());
                } else {
                    notified.remove(notifier.id());
                }
            }
        }
    }
}
