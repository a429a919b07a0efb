package org.skep.alerts.controller;

import java.time.Duration;
import java.time.Instant;

/** Limits the share of time that polls take, because a source may read every task of the swarm. Not thread-safe. */
final class PollSchedule {

    private static final int INTERVAL_PER_POLL_TIME = 50;
    private static final Duration MAX_INTERVAL = Duration.ofMinutes(1);

    private Instant lastStart = Instant.EPOCH;
    private Duration lastDuration = Duration.ZERO;

    /** The shorter of the last two polls, so that class loading or a pause of the JVM delays no poll. */
    private Duration pollTime = Duration.ZERO;

    boolean isDue(Instant now) {
        Duration interval = min(pollTime.multipliedBy(INTERVAL_PER_POLL_TIME), MAX_INTERVAL);
        boolean clockSetBack = now.isBefore(lastStart);
        return clockSetBack || !now.isBefore(lastStart.plus(interval));
    }

    void recordPoll(Instant start, Instant end) {
        Duration duration = Duration.between(start, end);
        pollTime = min(duration, lastDuration);
        lastDuration = duration;
        lastStart = start;
    }

    private static Duration min(Duration first, Duration second) {
        return first.compareTo(second) < 0 ? first : second;
    }
}
