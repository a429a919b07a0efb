package org.skep.alerts.controller;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.alerts.state.DiscardedMessage;
import org.skep.alerts.state.Notifier;
import org.skep.alerts.state.OutboxEntry;
import org.skep.api.alert.Delivery;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmTransaction;
import org.skep.api.util.Backoff;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the result of one attempt. A message is discarded only if the message itself is the cause of its failures, so
 * an outage of the receiver loses no message.
 *
 * @param overtaking whether the notifier had an older message when the attempt started
 */
record DeliveryRecorder(Swarm swarm, Notifier notifier, DeliveryOrder order, OutboxEntry entry, boolean overtaking) {

    private static final Logger LOG = LoggerFactory.getLogger(DeliveryRecorder.class);

    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(2), Duration.ofMinutes(5));
    private static final int MAX_WRITES = 100;

    /** Long enough that a receiver which fails at random accepts the message first. */
    private static final Duration OVERTAKEN_TIMEOUT = Duration.ofHours(1);

    void store(Delivery result) throws InterruptedException {
        switch (result) {
            case Delivery.Failed failed ->
                fail(failed.reason(), min(failed.retryAfter(), DeliveryOrder.MAX_WAIT), /* rejected= */ false);
            case Delivery.Rejected rejected -> fail(rejected.reason(), Duration.ZERO, /* rejected= */ true);
            case Delivery.Gone gone -> {
                LOG.warn("Disabling notifier {}: {}", notifier.name(), gone.reason());
                swarm.update(tx -> {
                    // The notifier may have been removed or replaced during the attempt.
                    if (tx.get(Notifier.TYPE, notifier.name()).equals(Optional.of(notifier))) {
                        tx.put(Notifier.TYPE, notifier.name(), notifier.disabled(gone.reason()));
                    }
                });
            }
            case Delivery.Sent _ -> {
                order.accepted();
                swarm.update(tx -> {
                    tx.delete(OutboxEntry.TYPE, entry.name());
                    if (overtaking) {
                        markOlderEntries(tx);
                    }
                });
            }
        }
    }

    private void markOlderEntries(SwarmTransaction tx) {
        Instant now = swarm.now();
        OutboxEntry.queues(tx).getOrDefault(notifier.id(), List.of()).stream()
                .filter(other -> other.sequence() < entry.sequence())
                .filter(older -> older.overtakenAt().isEmpty())
                .limit(MAX_WRITES)
                .forEach(older -> tx.put(OutboxEntry.TYPE, older.name(), older.overtaken(now)));
    }

    private void fail(String reason, Duration retryAfter, boolean rejected) throws InterruptedException {
        Instant now = swarm.now();
        boolean repeated = entry.failures() + 1 >= DeliveryOrder.SET_ASIDE_FAILURES;
        boolean sameReason = reason.equals(entry.lastError());
        boolean expired = entry.overtakenAt()
                .filter(time -> now.isAfter(time.plus(OVERTAKEN_TIMEOUT)))
                .isPresent();
        if (retryAfter.compareTo(Duration.ZERO) > 0) {
            order.pauseUntil(now.plus(retryAfter));
        }
        if (repeated && (expired || (rejected && sameReason))) {
            order.failed(overtaking);
            discard(new DiscardedMessage(entry.alertName(), reason, now));
            return;
        }
        order.failed(overtaking || repeated || rejected);
        if (!sameReason) {
            LOG.warn("Cannot send a message to notifier {}: {}", notifier.name(), reason);
        }
        Duration backoff = BACKOFF.after(entry.failures());
        Instant retryAt = now.plus(retryAfter.compareTo(backoff) > 0 ? retryAfter : backoff);
        // Another leader may have delivered the message during the attempt.
        swarm.update(tx -> tx.get(OutboxEntry.TYPE, entry.name())
                .ifPresent(stored -> tx.put(OutboxEntry.TYPE, entry.name(), stored.failed(reason, retryAt))));
    }

    private void discard(DiscardedMessage discarded) throws InterruptedException {
        LOG.warn("Notifier {} {}", notifier.name(), discarded.describe());
        swarm.update(tx -> {
            tx.delete(OutboxEntry.TYPE, entry.name());
            tx.put(DiscardedMessage.TYPE, notifier.id(), discarded);
            tx.event("discard", entry.alertName(), Map.of("notifier", notifier.name(), "reason", discarded.reason()));
        });
    }

    private static Duration min(Duration first, Duration second) {
        return first.compareTo(second) < 0 ? first : second;
    }
}
