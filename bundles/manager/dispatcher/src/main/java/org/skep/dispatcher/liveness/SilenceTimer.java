package org.skep.dispatcher.liveness;

import java.time.Duration;
import java.time.Instant;

/**
 * Measures the time since a node's last contact. If the leader pauses or its clock jumps, the measurement restarts for
 * all nodes, because the leader could not receive heartbeats meanwhile.
 */
public final class SilenceTimer {

    /** The interval between liveness checks. */
    public static final Duration INTERVAL = Duration.ofMillis(500);

    /** Shorter pauses and clock jumps cannot be distinguished from normal variation between checks. */
    private static final Duration PAUSE_THRESHOLD = INTERVAL.multipliedBy(4);

    private Instant lastTick = Instant.MIN;
    private Instant lastResumedAt = Instant.MIN;

    /** Records that the leader is running, and detects pauses and clock jumps. */
    void tick(Instant now) {
        boolean first = lastTick.equals(Instant.MIN);
        boolean paused = !first && lastTick.plus(PAUSE_THRESHOLD).isBefore(now);
        boolean clockWentBack = !first && now.isBefore(lastTick);
        if (first || paused || clockWentBack) {
            lastResumedAt = now;
        }
        lastTick = now;
    }

    Duration elapsedSince(Instant lastContact, Instant now) {
        if (lastContact.isAfter(now) && !lastContact.isAfter(now.plus(PAUSE_THRESHOLD))) {
            // The clock went back slightly, which is not detected as a jump. Treat the contact as current.
            return Duration.ZERO;
        }
        boolean contactAfterResume = lastContact.isAfter(lastResumedAt) && !lastContact.isAfter(now);
        return Duration.between(contactAfterResume ? lastContact : lastResumedAt, now);
    }
}
