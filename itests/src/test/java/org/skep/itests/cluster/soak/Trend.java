package org.skep.itests.cluster.soak;

import java.util.Collections;
import java.util.List;

/**
 * Decides whether a series keeps growing. The verdict compares the minimum of each third of the series, because noise
 * and periodic cleanups raise single values, but only a leak raises the minimum again and again.
 *
 * @param tolerance the rise from one third to the next that does not count as growth
 * @param retention the value up to which the series may grow, because Skep keeps that much on purpose
 */
record Trend(long tolerance, long retention) {

    /** Three values for each third. */
    static final int MIN_SAMPLES = 9;

    boolean keepsGrowing(List<Long> series) {
        int size = series.size();
        if (size < MIN_SAMPLES) {
            throw new IllegalArgumentException(
                    "a verdict needs %d samples, but there are only %d".formatted(MIN_SAMPLES, size));
        }
        long first = Collections.min(series.subList(0, size / 3));
        long middle = Collections.min(series.subList(size / 3, 2 * size / 3));
        long last = Collections.min(series.subList(2 * size / 3, size));
        return middle - first > tolerance && last - middle > tolerance && last > retention;
    }
}
