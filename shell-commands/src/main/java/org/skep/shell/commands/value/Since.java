package org.skep.shell.commands.value;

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
 * A moment in the past: a duration before now, a timestamp of RFC 3339, or seconds since 1970.
 *
 * @param local a timestamp without its zone, which then is the user's
 */
public record Since(Duration ago, Instant moment, LocalDateTime local) {

    private Since(Instant moment) {
        this(null, moment, null);
    }

    private Since(LocalDateTime local) {
        this(null, null, local);
    }

    public static Since parse(String text) {
        if (text.matches("\\d{1,11}(\\.\\d{1,9})?")) {
            BigDecimal seconds = new BigDecimal(text);
            long nanos = seconds.remainder(BigDecimal.ONE).movePointRight(9).longValue();
            return new Since(Instant.ofEpochSecond(seconds.longValue(), nanos));
        }
        try {
            if (text.matches("\\d{4}-\\d{2}-\\d{2}")) {
                return new Since(LocalDate.parse(text).atStartOfDay());
            }
            if (text.matches("\\d{4}-\\d{2}-\\d{2}T.*(Z|[+-]\\d{2}:\\d{2})")) {
                return new Since(OffsetDateTime.parse(text).toInstant());
            }
            if (text.matches("\\d{4}-\\d{2}-\\d{2}T.*")) {
                return new Since(LocalDateTime.parse(text));
            }
            return new Since(GoDuration.parse(text), null, null);
        } catch (DateTimeException | ValueException e) {
            throw Values.bad(text, "a moment", "use a duration such as 42m, or 2026-01-02T15:04:05Z");
        }
    }

    /** @param session of the user; its zone is {@code TZ}, or else {@code SKEP_TZ} from the local client, or else UTC */
    public Instant from(Instant now, Session session) {
        if (local != null) {
            String tz = session.environment("TZ")
                    .or(() -> session.environment("SKEP_TZ"))
                    .orElse("");
            return local.atZone(zone(tz)).toInstant();
        }
        return moment != null ? moment : now.minus(ago);
    }

    /** Names only: in POSIX's own form, an offset has the opposite sign of Java's. */
    private static ZoneId zone(String tz) {
        String name = tz.replaceFirst("^:?(/.*/zoneinfo/)?", "");
        if (name.isEmpty() || name.equals("UTC0")) {
            return ZoneOffset.UTC;
        }
        if (!ZoneId.getAvailableZoneIds().contains(name)) {
            throw SkepException.user(
                    "ZONE_UNKNOWN",
                    "the time zone '" + tz + "' of your environment is not known here",
                    "name the zone with the time, as in 2026-01-02T15:04:05+01:00");
        }
        return ZoneId.of(name);
    }
}
