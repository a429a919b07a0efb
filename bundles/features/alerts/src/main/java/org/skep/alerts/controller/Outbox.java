package org.skep.alerts.controller;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.skep.alerts.state.Notifier;
import org.skep.alerts.state.OutboxEntry;
import org.skep.api.alert.Condition;
import org.skep.api.alert.Notification;
import org.skep.api.swarm.Resource;
import org.skep.api.swarm.SwarmTransaction;

/** Queues messages within one transaction. */
final class Outbox {
    /** While a notifier has this many messages queued, further messages wait. "Resolved" messages are always queued. */
    static final int MAX_QUEUED = 100;

    private final SwarmTransaction tx;
    private final Instant now;
    private final Map<String, Integer> queueLengths = new HashMap<>();
    private long lastSequence;

    Outbox(SwarmTransaction tx, Instant now) {
        this.tx = tx;
        this.now = now;
        for (Resource<OutboxEntry> entry : tx.resources(OutboxEntry.TYPE)) {
            queueLengths.merge(entry.value().notifierId(), 1, Integer::sum);
            lastSequence = Math.max(lastSequence, entry.value().sequence());
        }
    }

    boolean hasRoom(Notifier notifier) {
        return queueLengths.getOrDefault(notifier.id(), 0) < MAX_QUEUED;
    }

    void add(Notifier notifier, Instant time, boolean resolved, Condition condition) {
        Notification notification = new Notification("msg_" + UUID.randomUUID(), time, resolved, condition);
        OutboxEntry entry = new OutboxEntry(notifier.id(), ++lastSequence, notification, 0, now, "", Optional.empty());
        tx.put(OutboxEntry.TYPE, entry.name(), entry);
        queueLengths.merge(notifier.id(), 1, Integer::sum);
    }
}
