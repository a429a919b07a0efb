package org.skep.control.schedule;

import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.Locale;
import java.util.Map;
import org.skep.api.SkepException;
import org.skep.api.schedule.Schedule;

/**
 * A cron expression with five fields, in a time zone.
 *
 * <p>When daylight saving time starts or ends, an expression with fixed hours is still due exactly once: a skipped time
 * is due at the moment of the change, and a repeated time is due only the first time. An expression for every hour
 * keeps its interval.
 *
 * <p>To start exactly one run for each due time, also across leader changes, store the next due time. When that time
 * has passed, record the run and store {@code next(now)} in one transaction. Missed due times then result in one run,
 * and a clock that is set back repeats no run.
 */
public final class CronSchedule implements Schedule {
    private static final Map<String, String> NICKNAMES = Map.of(
            "@hourly", "0 * * * *",
            "@daily", "0 0 * * *",
            "@midnight", "0 0 * * *",
            "@weekly", "0 0 * * 0",
            "@monthly", "0 0 1 * *",
            "@yearly", "0 0 1 1 *",
            "@annually", "0 0 1 1 *");
    private static final int FIELDS = 5;
    private static final int MAX_LENGTH = 200;

    /** The start of a leap year, which has every date that an expression can name. */
    private static final ZonedDateTime LEAP_YEAR = ZonedDateTime.of(2024, 1, 1, 0, 0, 0, 0, ZoneOffset.UTC);

    private final ExecutionTime times;
    private final boolean everyHour;
    private final ZoneRules zone;

    private CronSchedule(ExecutionTime times, boolean everyHour, ZoneRules zone) {
        this.times = times;
        this.everyHour = everyHour;
        this.zone = zone;
    }

    /**
     * @param timezone a name such as {@code Europe/Berlin}; empty for UTC
     * @throws SkepException {@code INVALID_ARGUMENT} if an argument is invalid or the expression is never due
     */
    public static CronSchedule parse(String expression, String timezone) {
        if (expression.length() > MAX_LENGTH) {
            throw invalid(expression.substring(0, 20) + "...", "it is longer than " + MAX_LENGTH + " characters");
        }
        String text = expression.strip();
        String[] fields = NICKNAMES.getOrDefault(text, text).split("\\s+", -1);
        if (fields.length != FIELDS) {
            throw invalid(expression, "it must have " + FIELDS + " fields");
        }
        // cron-utils counts SUN as 7, and so refuses a range that starts with SUN.
        fields[4] = fields[4].toUpperCase(Locale.ROOT).replace("SUN-", "0-");
        ExecutionTime times;
        try {
            CronParser parser = new CronParser(CronDefinitionBuilder.instanceDefinitionFor(CronType.UNIX));
            times = ExecutionTime.forCron(parser.parse(String.join(" ", fields)));
        } catch (RuntimeException e) {
            // The parser throws several types of exception for malformed fields.
            throw invalid(expression, "a field is malformed or out of range");
        }
        if (times.nextExecution(LEAP_YEAR).isEmpty()) {
            throw invalid(expression, "it is never due");
        }
        return new CronSchedule(times, fields[1].equals("*"), rules(timezone));
    }

    @Override
    public Instant next(Instant after) {
        return everyHour ? nextByInterval(after) : nextByLocalTime(after);
    }

    private Instant nextByLocalTime(Instant after) {
        LocalDateTime local = LocalDateTime.ofInstant(after, zone.getOffset(after));
        while (true) {
            local = nextLocal(local);
            ZoneOffsetTransition change = zone.getTransition(local);
            // For a repeated time, getOffset returns the offset before the change.
            Instant due =
                    change != null && change.isGap() ? change.getInstant() : local.toInstant(zone.getOffset(local));
            if (due.isAfter(after)) {
                return due;
            }
        }
    }

    private Instant nextByInterval(Instant after) {
        Instant from = after;
        ZoneOffset offset = zone.getOffset(after);
        ZoneOffsetTransition change = zone.nextTransition(after);
        while (true) {
            Instant due = nextLocal(LocalDateTime.ofInstant(from, offset)).toInstant(offset);
            if (change == null || due.isBefore(change.getInstant())) {
                return due;
            }
            from = change.getInstant().minusSeconds(1);
            offset = change.getOffsetAfter();
            change = zone.nextTransition(change.getInstant());
        }
    }

    /** Evaluates the expression in UTC, because cron-utils loses times that a clock change skips. */
    private LocalDateTime nextLocal(LocalDateTime after) {
        return times.nextExecution(after.truncatedTo(ChronoUnit.MINUTES).atZone(ZoneOffset.UTC))
                .orElseThrow()
                .toLocalDateTime();
    }

    private static ZoneRules rules(String timezone) {
        try {
            return (timezone.isEmpty() ? ZoneOffset.UTC : ZoneId.of(timezone)).getRules();
        } catch (DateTimeException e) {
            throw SkepException.user(
                    "INVALID_ARGUMENT",
                    "unknown time zone \"" + printable(timezone) + "\"",
                    "use a name such as Europe/Berlin");
        }
    }

    private static SkepException invalid(String expression, String reason) {
        return SkepException.user(
                "INVALID_ARGUMENT",
                "invalid schedule \"" + printable(expression) + "\": " + reason,
                "use minute, hour, day, month and weekday, such as \"0 3 * * *\"");
    }

    private static String printable(String text) {
        return text.substring(0, Math.min(text.length(), MAX_LENGTH)).replaceAll("\\p{Cntrl}", "?");
    }
}
