package org.skep.alerts.controller;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.skep.alerts.state.OutboxEntry;

/**
 * Selects the next message of one notifier. A later message is tried only directly after the oldest message has failed
 * again. A message that always fails therefore blocks no other alert, and a receiver that returns after an outage still
 * gets the oldest message first. The messages of one alert always keep their order. Not thread-safe.
 */
final class DeliveryOrder {

    static final Duration MAX_WAIT = Duration.ofHours(1);

    /** The number of failures after which a message no longer holds back later messages. */
    static final int SET_ASIDE_FAILURES = 3;

    private boolean lastAccepted;
    private boolean mayOvertake;
    private Instant pausedUntil = Instant.EPOCH;

    /**
     * Returns the message to send now.
     *
     * @param queue not empty, oldest first
     */
    Optional<OutboxEntry> next(List<OutboxEntry> queue, Instant now) {
        if (isAhead(pausedUntil, now)) {
            return Optional.empty();
        }
        OutboxEntry oldest = queue.get(0);
        Optional<OutboxEntry> later = dueLaterEntry(queue, now);
        if (mayOvertake && later.isPresent()) {
            return later;
        }
        mayOvertake = false;
        boolean due =
                lastAccepted || isDue(oldest, now) || (later.isPresent() && oldest.failures() >= SET_ASIDE_FAILURES);
        return due ? Optional.of(oldest) : Optional.empty();
    }

    private static Optional<OutboxEntry> dueLaterEntry(List<OutboxEntry> queue, Instant now) {
        Set<String> alerts = new HashSet<>(Set.of(queue.get(0).alertName()));
        return queue.stream()
                .filter(entry -> alerts.add(entry.alertName()) && isDue(entry, now))
                .min(Comparator.comparing(OutboxEntry::notBefore));
    }

    private static boolean isDue(OutboxEntry entry, Instant now) {
        return entry.failures() == 0 || !isAhead(entry.notBefore(), now);
    }

    /** A time beyond the longest possible wait means that the clock was set back, so that time counts as passed. */
    private static boolean isAhead(Instant time, Instant now) {
        return time.isAfter(now) && !time.isAfter(now.plus(MAX_WAIT));
    }

    /** Returns the time until {@link #next} can return a message. Requires that the method has just returned none. */
    Duration delay(List<OutboxEntry> queue, Instant now) {
        return Stream.concat(Stream.of(pausedUntil), queue.stream().map(OutboxEntry::notBefore))
                .filter(time -> isAhead(time, now))
                .min(Comparator.naturalOrder())
                .map(time -> Duration.between(now, time))
                .orElseThrow();
    }

    void accepted() {
        lastAccepted = true;
        mayOvertake = false;
    }

    /** @param setAside whether later messages may be tried next */
    void failed(boolean setAside) {
        lastAccepted = false;
        mayOvertake = setAside;
    }

    /** Holds back all messages, because {@code Retry-After} applies to the receiver. */
    void pauseUntil(Instant time) {
        pausedUntil = time;
    }
}
