package org.skep.control.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.SkepException;

class CronScheduleTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    0 3 * * *       | UTC           | 2026-01-01T03:00:00Z     | 2026-01-02T03:00:00Z
                    0 3 * * *       | UTC           | 2026-01-01T02:59:59.900Z | 2026-01-01T03:00:00Z
                    @daily          | Europe/Berlin | 2026-01-01T12:00:00Z     | 2026-01-01T23:00:00Z
                    0 0 * * SUN-TUE | UTC           | 2026-01-01T00:00:00Z     | 2026-01-04T00:00:00Z
                    0 0 29 2 *      | UTC           | 2026-01-01T00:00:00Z     | 2028-02-29T00:00:00Z
                    # Berlin skips 02:00 to 03:00 at 01:00 UTC on March 29.
                    30 2 * * *      | Europe/Berlin | 2026-03-28T12:00:00Z     | 2026-03-29T01:00:00Z
                    10,30 2 * * *   | Europe/Berlin | 2026-03-29T01:00:00Z     | 2026-03-30T00:10:00Z
                    30 * * * *      | Europe/Berlin | 2026-03-29T00:30:00Z     | 2026-03-29T01:30:00Z
                    # Berlin repeats 02:00 to 03:00 at 01:00 UTC on October 25.
                    30 2 * * *      | Europe/Berlin | 2026-10-24T12:00:00Z     | 2026-10-25T00:30:00Z
                    30 2 * * *      | Europe/Berlin | 2026-10-25T00:30:00Z     | 2026-10-26T01:30:00Z
                    30 2 * * *      | Europe/Berlin | 2026-10-25T01:10:00Z     | 2026-10-26T01:30:00Z
                    0 * * * *       | Europe/Berlin | 2026-10-25T00:00:00Z     | 2026-10-25T01:00:00Z
                    """)
    void findsNextDueTime(String expression, String zone, Instant after, Instant expected) {
        assertThat(CronSchedule.parse(expression, zone).next(after)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "0 3 * *, UTC, it must have 5 fields",
        "@reboot, UTC, it must have 5 fields",
        "61 3 * * *, UTC, malformed or out of range",
        "0 0 30 2 *, UTC, it is never due",
        "0 3 * * *, Mars/Olympus, unknown time zone"
    })
    void refusesInvalidSchedule(String expression, String zone, String reason) {
        assertThatThrownBy(() -> CronSchedule.parse(expression, zone))
                .isInstanceOf(SkepException.class)
                .hasMessageContaining(reason);
    }
}
