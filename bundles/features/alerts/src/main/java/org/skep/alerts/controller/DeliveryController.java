package org.skep.alerts.controller;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.skep.alerts.channel.Channels;
import org.skep.alerts.state.DiscardedMessage;
import org.skep.alerts.state.Notifier;
import org.skep.alerts.state.OutboxEntry;
import org.skep.api.alert.Delivery;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.Resource;
import org.skep.api.swarm.RestoreMode;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.Topic;

/**
 * Sends the queued messages. A message is removed only after an attempt has ended, so delivery is at least once. Each
 * notifier has at most one attempt in progress, and does not wait for the attempts of other notifiers.
 */
@Component(service = Controller.class)
public final class DeliveryController implements Controller {

    /** Longer than the 15 seconds that the API grants a channel, so that the channel's own error is reported. */
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(20);

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** How long a discarded message keeps its notifier in the state {@code Failing}. */
    private static final Duration DISCARD_RETENTION = Duration.ofHours(1);

    private static final int MAX_DELETES = 100;

    private final Channels channels;
    private final Duration wait;
    private final Map<String, DeliveryOrder> orders = new HashMap<>();

    /** By notifier ID. Kept across leaderships, so that a channel that hangs occupies one thread for each notifier. */
    private final Map<String, Attempt> attempts = new ConcurrentHashMap<>();

    private record Attempt(OutboxEntry entry, boolean overtaking, BackgroundCall<Delivery> call) {}

    @Activate
    public DeliveryController(@Reference Channels channels) {
        this(channels, BackgroundCall.DEFAULT_WAIT);
    }

    DeliveryController(Channels channels, Duration wait) {
        this.channels = channels;
        this.wait = wait;
    }

    @Deactivate
    void deactivate() {
        attempts.values().forEach(attempt -> attempt.call().interrupt());
    }

    @Override
    public String name() {
        return "deliver";
    }

    @Override
    public Set<Topic> topics() {
        return Set.of(Topic.RESOURCES);
    }

    @Override
    public void start() {
        orders.clear();
    }

    @Override
    public Optional<Duration> reconcile(Swarm swarm) throws InterruptedException {
        SwarmView view = swarm.localView();
        Map<String, Notifier> notifiers = new HashMap<>();
        for (Notifier notifier : Notifier.all(view)) {
            // A rehearsal discards all messages, like the messages of a disabled notifier.
            if (notifier.enabled() && view.restoreMode() != RestoreMode.REHEARSAL) {
                notifiers.put(notifier.id(), notifier);
            }
        }
        forgetOtherNotifiers(notifiers.keySet());
        Map<String, List<OutboxEntry>> queues = OutboxEntry.queues(view);
        List<OutboxEntry> orphans = queues.values().stream()
                .flatMap(List::stream)
                .filter(entry -> !notifiers.containsKey(entry.notifierId()))
                .limit(MAX_DELETES)
                .toList();
        if (!orphans.isEmpty()) {
            swarm.update(tx -> orphans.forEach(entry -> tx.delete(OutboxEntry.TYPE, entry.name())));
            return Optional.of(Duration.ZERO);
        }
        List<Duration> delays = new ArrayList<>();
        for (Resource<DiscardedMessage> discarded : view.resources(DiscardedMessage.TYPE)) {
            expire(swarm, discarded).ifPresent(delays::add);
        }
        for (Notifier notifier : notifiers.values()) {
            deliver(swarm, notifier, queues.getOrDefault(notifier.id(), List.of()))
                    .ifPresent(delays::add);
        }
        return delays.stream().min(Comparator.naturalOrder());
    }

    private void forgetOtherNotifiers(Set<String> notifierIds) {
        orders.keySet().retainAll(notifierIds);
        attempts.forEach((id, attempt) -> {
            if (!notifierIds.contains(id)) {
                attempt.call().interrupt();
            }
        });
        attempts.keySet().retainAll(notifierIds);
    }

    /** Returns the time until the record expires; empty if the record was deleted. */
    private static Optional<Duration> expire(Swarm swarm, Resource<DiscardedMessage> discarded)
            throws InterruptedException {
        Duration age = Duration.between(discarded.value().time(), swarm.now()).abs();
        if (age.compareTo(DISCARD_RETENTION) < 0) {
            return Optional.of(DISCARD_RETENTION.minus(age));
        }
        swarm.update(tx -> tx.delete(DiscardedMessage.TYPE, discarded.name()));
        return Optional.empty();
    }

    /** Starts or finishes at most one attempt, and returns the time until the notifier's next step. */
    private Optional<Duration> deliver(Swarm swarm, Notifier notifier, List<OutboxEntry> queue)
            throws InterruptedException {
        DeliveryOrder order = orders.computeIfAbsent(notifier.id(), id -> new DeliveryOrder());
        if (!attempts.containsKey(notifier.id())) {
            if (queue.isEmpty()) {
                return Optional.empty();
            }
            Instant now = swarm.now();
            Optional<OutboxEntry> next = order.next(queue, now);
            if (next.isEmpty()) {
                return Optional.of(order.delay(queue, now));
            }
            OutboxEntry entry = next.get();
            BackgroundCall<Delivery> call = BackgroundCall.start(
                    "skep-alerts-channel", () -> channels.send(notifier, entry.notification()), now);
            attempts.put(notifier.id(), new Attempt(entry, !entry.equals(queue.get(0)), call));
            call.await(wait);
        }
        Attempt attempt = attempts.get(notifier.id());
        DeliveryRecorder recorder = new DeliveryRecorder(swarm, notifier, order, attempt.entry(), attempt.overtaking());
        if (attempt.call().isRunning()) {
            if (attempt.call().timeOut(ATTEMPT_TIMEOUT, swarm.now())) {
                String reason = "the channel did not return within " + ATTEMPT_TIMEOUT.toSeconds() + " s";
                recorder.store(new Delivery.Failed(reason, Duration.ZERO));
            }
            return Optional.of(POLL_INTERVAL);
        }
        attempts.remove(notifier.id());
        if (!attempt.call().timedOut()) {
            recorder.store(result(attempt.call()));
        }
        return Optional.of(Duration.ZERO);
    }

    private static Delivery result(BackgroundCall<Delivery> call) throws InterruptedException {
        try {
            return call.result();
        } catch (ExecutionException e) {
            // The exception's message may contain a part of the URL.
            return new Delivery.Failed(
                    "the channel failed with " + e.getCause().getClass().getName(), Duration.ZERO);
        }
    }
}
