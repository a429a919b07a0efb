package org.skep.docker.api.http;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.protocol.value.GoDuration;

/** Parses the timestamps in query parameters and filters. */
public final class Timestamps {

    private Timestamps() {}

    /**
     * Returns empty for an empty string and for 0.
     *
     * @param text Unix seconds with up to nine decimals, a duration before now, or an RFC 3339 time
     */
    public static Optional<Instant> parse(String text) {
        if (text.isEmpty() || text.equals("0")) {
            return Optional.empty();
        }
        if (text.matches("-?\\d{1,12}(\\.\\d{1,9})?")) {
            BigDecimal seconds = new BigDecimal(text);
            long whole = seconds.longValue();
            long nanos = seconds.subtract(BigDecimal.valueOf(whole))
                    .movePointRight(9)
                    .longValue();
            return Optional.of(Instant.ofEpochSecond(whole, nanos));
        }
        // A duration before now, as in "prune --filter until=24h".
        if (text.matches("(\\d{1,5}(\\.\\d{1,9})?(ms|s|m|h)){1,3}")) {
            return Optional.of(Instant.now().minus(GoDuration.parse(text)));
        }
        try {
            return Optional.of(OffsetDateTime.parse(text).toInstant());
        } catch (DateTimeParseException e) {
            throw SkepException.user(
                    "INVALID_ARGUMENT", "invalid time '" + text + "'", "such as 1766500000 or 2026-01-31T12:00:00Z");
        }
    }
}
