package org.skep.alerts.state;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.skep.api.alert.Notification;
import org.skep.api.swarm.Resource;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.SwarmView;

/**
 * A notification that a notifier's receiver has not accepted yet.
 *
 * @param sequence orders the entries of one notifier
 * @param failures the number of failed attempts
 * @param notBefore the earliest time of the next attempt
 * @param lastError why the last attempt failed; empty before the first attempt
 * @param overtakenAt when the receiver first accepted a later entry
 */
public record OutboxEntry(
        String notifierId,
        long sequence,
        Notification notification,
        int failures,
        Instant notBefore,
        String lastError,
        Optional<Instant> overtakenAt) {

    public static final ResourceType<OutboxEntry> TYPE = ResourceType.of("outbox", OutboxEntry.class);

    /** Returns the entries by notifier ID, oldest first. */
    public static Map<String, List<OutboxEntry>> queues(SwarmView view) {
        return view.resources(TYPE).stream()
                .map(Resource::value)
                .sorted(Comparator.comparingLong(OutboxEntry::sequence))
                .collect(Collectors.groupingBy(OutboxEntry::notifierId));
    }

    public String name() {
        return notifierId + "/" + notification.id();
    }

    public OutboxEntry failed(String error, Instant retryAt) {
        return new OutboxEntry(notifierId, sequence, notification, failures + 1, retryAt, error, overtakenAt);
    }

    public OutboxEntry overtaken(Instant time) {
        return new OutboxEntry(notifierId, sequence, notification, failures, notBefore, lastError, Optional.of(time));
    }

    public String alertName() {
        return Alert.nameOf(notification.condition());
    }
}
