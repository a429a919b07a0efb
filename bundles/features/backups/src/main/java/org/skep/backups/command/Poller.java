package org.skep.backups.command;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.skep.command.support.progress.WaitLoop;

/** Creates the wait loops of a restore, on a clock that tests can replace. */
record Poller(InstantSource clock, WaitLoop.Pause<Duration> sleep) {

    /** A change of the host's time does not affect the timeouts. */
    static final Poller REAL_TIME =
            new Poller(() -> Instant.EPOCH.plusNanos(System.nanoTime()), interval -> Thread.sleep(interval.toMillis()));

    private static final Duration INTERVAL = Duration.ofMillis(200);

    <T> WaitLoop<T> poll(WaitLoop.Probe<T> probe) {
        return new WaitLoop<>(probe, state -> sleep.after(INTERVAL));
    }

    <T> WaitLoop<T> poll(WaitLoop.Probe<T> probe, Duration timeout) {
        return poll(probe).deadline(clock, clock.instant().plus(timeout));
    }
}
