package org.skep.dispatcher.text;

import com.google.protobuf.Timestamp;
import java.time.Instant;

/** An inclusive range of timestamps that are accepted from nodes. */
public record TimeRange(Instant from, Instant to) {

    /** The valid range of a protobuf timestamp. */
    public static final TimeRange PROTOBUF_RANGE =
            new TimeRange(Instant.parse("0001-01-01T00:00:00Z"), Instant.parse("9999-12-31T23:59:59Z"));

    private static final int NANOS_PER_SECOND = 1_000_000_000;

    /** Compares seconds, because an out-of-range timestamp may not be convertible to an {@link Instant}. */
    public boolean contains(Timestamp time) {
        return time.getNanos() >= 0
                && time.getNanos() < NANOS_PER_SECOND
                && time.getSeconds() >= from.getEpochSecond()
                && time.getSeconds() <= to.getEpochSecond();
    }
}
