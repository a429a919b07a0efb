package org.skep.template;

import java.time.Duration;
import org.skep.protocol.value.GoDuration;

/**
 * A duration that behaves like Go's {@code time.Duration}: it is a number of nanoseconds in JSON and in comparisons,
 * and prints as text such as {@code 1m30s}.
 */
public final class Nanoseconds extends Number {

    private static final long serialVersionUID = 1L;

    private final long count;

    public Nanoseconds(long count) {
        this.count = count;
    }

    @Override
    public int intValue() {
        return (int) count;
    }

    @Override
    public long longValue() {
        return count;
    }

    @Override
    public float floatValue() {
        return count;
    }

    @Override
    public double doubleValue() {
        return count;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Nanoseconds nanoseconds && nanoseconds.count == count;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(count);
    }

    @Override
    public String toString() {
        return GoDuration.print(Duration.ofNanos(count));
    }
}
