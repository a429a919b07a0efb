package org.skep.command.support.value;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.protocol.value.GoDuration;
import org.skep.protocol.value.ValueException;

/**
 * The value of {@code --since} or {@code --until}: a duration before now, an RFC 3339 timestamp, or Unix time in
 * seconds. Exactly one component is not null.
 *
 * @param localTime a timestamp without a zone, which is interpreted in the user's time zone
 */
public record TimeArgument(Duration ago, Instant instant, LocalDateTime localTime) {

    private TimeArgument(Instant instant) {
        this(null, instant, null);
    }

    private TimeArgument(LocalDateTime localTime) {
        this(null, null, localTime);
    }

    public static TimeArgument parse(String text) {
        if (text.matches("\\d{1,11}(\\.\\d{1,9})?")) {
            BigDecimal seconds = new BigDecimal(text);
            long nanos = seconds.remainder(BigDecimal.ONE).movePointRight(9).longValue();
            return new TimeArgument(Instant.ofEpochSecond(seconds.longValue(), nanos));
        }
        try {
            if (text.matches("\\d{4}-\\d{2}-\\d{2}")) {
                return new TimeArgument(LocalDate.parse(text).atStartOfDay());
            }
            if (text.matches("\\d{4}-\\d{2}-\\d{2}T.*(Z|[+-]\\d{2}:\\d{2})")) {
                return new TimeArgument(OffsetDateTime.parse(text).toInstant());
            }
            if (text.matches("\\d{4}-\\d{2}-\\d{2}T.*")) {
                return new TimeArgument(LocalDateTime.parse(text));
            }
            return new TimeArgument(GoDuration.parse(text), null, null);
        } catch (DateTimeException | ValueException e) {
            throw ValueErrors.invalid(text, "a time", "use a duration such as 42m, or 2026-01-02T15:04:05Z");
        }
    }

    /** @param session provides the time zone: {@code TZ}, then {@code SKEP_TZ} from the local client, then UTC */
    public Instant resolve(Instant now, Session session) {
        if (localTime != null) {
            String tz = session.environment("TZ")
                    .or(() -> session.environment("SKEP_TZ"))
                    .orElse("");
            return localTime.atZone(zone(tz)).toInstant();
        }
        return instant != null ? instant : now.minus(ago);
    }

    /** Accepts only zone names, because offsets in POSIX format have the opposite sign from Java's. */
    private static ZoneId zone(String tz) {
        String name = tz.replaceFirst("^:?(/.*/zoneinfo/)?", "");
        if (name.isEmpty() || name.equals("UTC0")) {
            return ZoneOffset.UTC;
        }
        if (!ZoneId.getAvailableZoneIds().contains(name)) {
            throw SkepException.user(
                    "ZONE_UNKNOWN",
                    "the time zone '" + tz + "' in your environment is unknown",
                    "add an offset to the time, as in 2026-01-02T15:04:05+01:00");
        }
        return ZoneId.of(name);
    }
}
