package org.skep.api.monitor;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.DoubleStream;

/**
 * Values at regular times, oldest first.
 *
 * @param values NaN for a step without a sample
 */
public record Series(Instant start, Duration step, List<Double> values) {

    public static final Series EMPTY = new Series(Instant.EPOCH, Duration.ZERO, List.of());

    private static final String BARS = "▁▂▃▄▅▆▇█";

    public Series {
        values = List.copyOf(values);
    }

    public Instant time(int index) {
        return start.plus(step.multipliedBy(index));
    }

    /** Returns the values that are not missing. */
    public DoubleStream samples() {
        return values.stream().mapToDouble(value -> value).filter(value -> !Double.isNaN(value));
    }

    /** Returns the newest sample, or NaN. */
    public double last() {
        return samples().reduce(Double.NaN, (older, newer) -> newer);
    }

    /** Returns the largest sample, or NaN. */
    public double max() {
        return samples().max().orElse(Double.NaN);
    }

    /**
     * Draws the series from zero to its maximum. A character shows the largest of its samples, so that a short peak
     * stays visible. Only zero has the lowest bar, and a period without samples is a dot.
     */
    public String sparkline(int width) {
        double max = max();
        int length = Math.min(width, values.size());
        StringBuilder line = new StringBuilder();
        for (int i = 0; i < length; i++) {
            List<Double> part = values.subList(i * values.size() / length, (i + 1) * values.size() / length);
            double peak = new Series(start, step, part).max();
            int bar = peak > 0 ? (int) Math.ceil(peak / max * (BARS.length() - 1)) : 0;
            line.append(Double.isNaN(peak) ? '·' : BARS.charAt(bar));
        }
        return line.toString();
    }
}
