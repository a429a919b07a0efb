package org.skep.history;

import java.time.Instant;
import java.util.Collections;
import java.util.List;

/** The values of one series, at both resolutions. Not thread-safe. */
final class SeriesBuffer {

    private static final int FINE_PER_COARSE = Resolution.COARSE.seconds / Resolution.FINE.seconds;

    private final Ring fine = new Ring(Resolution.FINE.length);
    private final Ring coarse = new Ring(Resolution.COARSE.length);
    private Instant updatedAt = Instant.EPOCH;

    float get(Resolution resolution, long step) {
        return (resolution == Resolution.FINE ? fine : coarse).get(step);
    }

    /** Stores a value, unless the step already has a value. A fine value also updates its coarse average. */
    void add(Resolution resolution, long step, float value) {
        if (!Float.isFinite(value) || !Float.isNaN(get(resolution, step))) {
            return;
        }
        updatedAt = Collections.max(List.of(updatedAt, resolution.time(step)));
        if (resolution == Resolution.COARSE) {
            coarse.set(step, value);
            return;
        }
        fine.set(step, value);
        long period = Math.floorDiv(step, FINE_PER_COARSE);
        double sum = 0;
        int count = 0;
        for (long other = period * FINE_PER_COARSE; other < (period + 1) * FINE_PER_COARSE; other++) {
            if (!Float.isNaN(fine.get(other))) {
                sum += fine.get(other);
                count++;
            }
        }
        coarse.set(period, (float) (sum / count));
    }

    Instant updatedAt() {
        return updatedAt;
    }
}
