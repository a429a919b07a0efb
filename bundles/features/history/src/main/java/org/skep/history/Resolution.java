package org.skep.history;

import java.time.Instant;

/** The two buffers of a series. */
enum Resolution {
    FINE(10, 360),
    COARSE(300, 288);

    final int seconds;
    final int length;

    Resolution(int seconds, int length) {
        this.seconds = seconds;
        this.length = length;
    }

    long step(Instant time) {
        return Math.floorDiv(time.getEpochSecond(), seconds);
    }

    Instant time(long step) {
        return Instant.ofEpochSecond(step * seconds);
    }

    /** Returns the first step since a time that the buffer still holds. */
    long firstStep(Instant since, Instant now) {
        return Math.max(step(since), step(now) - length + 1);
    }
}
